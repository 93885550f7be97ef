package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

/** A Raft port that answers pings as 0.4.0 does: without the field that announces relay links. */
public final class OutdatedPeer {
    private final NettyRpcServer server;

    public OutdatedPeer(Endpoint address) {
        server = new NettyRpcServer(address, TransportSecurity.PLAIN);
        server.registerProcessor(new FormatProcessor(new PeerFormats(8), Introductions.NONE));
        server.registerProcessor(new Pings());
        if (!server.init(null)) {
            throw new IllegalStateException("cannot listen at " + address);
        }
    }

    public void stop() {
        server.shutdown();
    }

    private static final class Pings implements RpcProcessor<Message> {
        @Override
        public void handleRequest(RpcContext context, Message request) {
            context.sendResponse(
                    ErrorResponse.newBuilder().setErrorCode(0).setErrorMsg("client=").build());
        }

        @Override
        public String interest() {
            return PingRequest.class.getName();
        }
    }
}
