package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;

import java.util.OptionalLong;

/** Provides the time of each session's last message. For use by any thread. */
@FunctionalInterface
public interface LastHeard {
    /**
     * Returns when this node last heard from the session, in {@link LeaderTime}; empty if never.
     */
    OptionalLong lastHeardNanos(SessionId session);
}
