package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.google.protobuf.Message;

/** A peer's request that awaits a response, which any thread may send. */
record InboundCall(InboundConnection connection, Frame request, ReplicationTrace trace)
        implements RpcContext {
    @Override
    public void sendResponse(Object response) {
        trace.answered(request.body(), response);
        connection.write(Frame.of(request.callId(), (Message) response));
    }

    @Override
    public Connection getConnection() {
        return connection;
    }

    @Override
    public String getRemoteAddress() {
        return connection.remoteAddress();
    }
}
