package io.raftlock.server.tls;

import io.raftlock.server.raft.transport.RaftFrames;
import io.raftlock.server.raft.transport.RaftMessage;

/** The ports of a node. */
enum Port {
    RAFT("raft port"),
    CLIENT("client port"),
    ADMIN("HTTP port"),
    API("API port");

    final String inLog;

    Port(String inLog) {
        this.inLog = inLog;
    }

    boolean isHttp() {
        return this != RAFT && this != CLIENT;
    }

    /** Returns a request that anybody may begin with, and repeat. */
    byte[] request() {
        return switch (this) {
            case RAFT -> RawCaller.withLength(RaftFrames.sample(RaftMessage.FORMAT_REQUEST));
            case CLIENT -> RawCaller.frame(RawCaller.HELLO);
            case API -> RawCaller.http("GET /v1/cluster", "");
            case ADMIN -> RawCaller.http("GET /health", "");
        };
    }
}
