package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;

/** A call has failed because its connection ended. The peer may well be up. */
final class ConnectionLostException extends RemotingException {
    private static final long serialVersionUID = 1;

    ConnectionLostException(String message) {
        super(message);
    }
}
