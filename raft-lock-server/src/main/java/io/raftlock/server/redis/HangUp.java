package io.raftlock.server.redis;

/** Closes a connection in place of a reply, which is what makes clients try the next Sentinel. */
final class HangUp extends RuntimeException {
    private static final long serialVersionUID = 1;

    HangUp() {
        super(Upstream.NO_LEADER, null, false, false);
    }
}
