package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * A potential lock holder: a thread or a {@code LockGrant} within a session, identified by a number
 * that the client chooses. Comparable, so that a hash map stays fast when many owners have the same
 * hash code.
 */
record Owner(SessionId session, long number) implements Comparable<Owner> {
    @Override
    public int compareTo(Owner other) {
        int bySession = session.compareTo(other.session);
        return bySession == 0 ? Long.compare(number, other.number) : bySession;
    }
}
