package io.raftlock.server.simulation;

/**
 * Something that goes wrong.
 *
 * @param afterMillis the fault before
 * @param target which node or client, counted around
 * @param millis how long it lasts
 */
record Fault(Kind kind, int afterMillis, int target, int millis) {
    enum Kind {
        /** Another leader is elected, though nothing is wrong with the present one. */
        ELECT,
        CRASH,
        /** The process does not run, but its sockets fill. */
        PAUSE,
        /** Clients reach the node, but the other nodes do not. */
        ISOLATE,
        /** A follower applies nothing. */
        LAG,
        SNAPSHOT,
        /** A node gets another's snapshot in place of its own state. */
        INSTALL,
        KILL_CLIENT,
        /** The client is closed while its callers use it. */
        CLOSE_CLIENT,
        /** The client's process does not run, or only its loop does not. */
        PAUSE_CLIENT,
        /** What a client sends and is sent arrives when this is over. */
        CUT_OFF,
        /** Many frames stall their connections, or break them. */
        LOSSY,
        /** All connections are reset. */
        RESET,
        /** Entries are committed late. */
        STALL,
        /** Rounds to confirm leadership fail, and proposals are refused. */
        REFUSE,
        /** Every node crashes. */
        BLACKOUT,
        /** All nodes are lost; a new cluster begins with a backup, or with the last survivor. */
        REFOUND,
        /** The secret of the clients' user is renewed, which ends their sessions. */
        WITHDRAW,
        /** An operator ends a session, or forces the release of its holds. */
        EVICT
    }
}
