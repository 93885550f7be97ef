package io.raftlock.protocol;

/**
 * A limit on a resource, for a client or for the locks under a prefix.
 *
 * @param name the client or prefix. An empty client name sets the default for each client without a
 *     quota of its own; an empty prefix covers all locks together
 * @param most the limit: at least 0, or {@link #UNLIMITED}
 */
public record Quota(Scope scope, String name, Resource resource, int most) {
    /** No limit. Setting a quota to this value removes the quota. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** What a quota applies to. The codes are part of the protocol and of the log format. */
    public enum Scope {
        /** The sessions of one user, or the unauthenticated sessions that share a client name. */
        CLIENT(1),
        /** All locks whose names start with a prefix. */
        PREFIX(2);

        private final int code;

        Scope(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    /** What a quota counts. The codes are part of the protocol and of the log format. */
    public enum Resource {
        /** Connections to the leader. For clients only. */
        CONNECTIONS(1),
        /** Open sessions. For clients only. */
        SESSIONS(2),
        /** Locks that are held, awaited or reserved. */
        LOCKS(3),
        /** Acquires that wait in a queue. */
        WAITERS(4),
        /** Acquires in flight. For clients only. */
        REQUESTS(5),
        /** Latches that the cluster stores. */
        LATCHES(6),
        /** Semaphores whose number of permits was set by a resize. */
        SEMAPHORES(7);

        private final int code;

        Resource(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
