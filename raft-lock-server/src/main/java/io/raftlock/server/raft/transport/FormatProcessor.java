package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;

/**
 * Responds to a format request with this node's {@linkplain Introductions introduction} and the
 * newest log format that it supports. Never blocks.
 */
record FormatProcessor(PeerFormats formats, Introductions introductions)
        implements RpcProcessor<Message> {

    @Override
    public void handleRequest(RpcContext context, Message request) {
        context.sendResponse(
                IntroductionText.encodeResponse(
                        formats.newestFormat(), formats.upgradeLimit(), introductions.own()));
    }

    @Override
    public String interest() {
        // The class of the requests to handle: a format request is an Empty protobuf message.
        return Empty.class.getName();
    }
}
