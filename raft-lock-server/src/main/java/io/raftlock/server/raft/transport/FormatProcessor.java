package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;

/** Answers who this node is and which formats it reads. Never blocks. */
record FormatProcessor(PeerFormats formats, Introductions introductions)
        implements RpcProcessor<Message> {

    @Override
    public void handleRequest(RpcContext context, Message request) {
        context.sendResponse(
                IntroductionText.answer(formats.own(), formats.limit(), introductions.own()));
    }

    @Override
    public String interest() {
        return Empty.class.getName();
    }
}
