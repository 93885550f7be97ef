package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

/** How much a client, or the locks under a prefix, use of what quotas bound. */
final class Usage {
    private final String name;
    private int sessions;
    private int locks;
    private int waiters;

    Usage(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    void addSessions(int more) {
        sessions += more;
    }

    void addLocks(int more) {
        locks += more;
    }

    void addWaiters(int more) {
        waiters += more;
    }

    /** Returns the amount; 0 of what only the leader counts. */
    int of(Quota.Resource resource) {
        return switch (resource) {
            case SESSIONS -> sessions;
            case LOCKS -> locks;
            case WAITERS -> waiters;
            case CONNECTIONS, REQUESTS, LATCHES, SEMAPHORES -> 0;
        };
    }
}
