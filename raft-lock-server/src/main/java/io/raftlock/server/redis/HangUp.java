package io.raftlock.server.redis;

/**
 * Signals that the connection must be closed without a reply, which makes clients try the next node
 * in their list of Redis Sentinels.
 */
final class HangUp extends RuntimeException {
    HangUp() {
        super(Upstream.NO_LEADER, null, false, false);
    }
}
