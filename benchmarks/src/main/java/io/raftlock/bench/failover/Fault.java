package io.raftlock.bench.failover;

/** What happens to the leader. */
enum Fault {
    /** {@code kill -9}. */
    KILL("kill -9"),
    /** SIGSTOP, for some seconds. */
    PAUSE("SIGSTOP"),
    /** SIGTERM: it may hand over. */
    STOP("SIGTERM"),
    /** Its cable is cut for some seconds: neither the others nor the clients reach it. */
    CUT("network cut");

    private final String label;

    Fault(String label) {
        this.label = label;
    }

    /** Returns what happens, for people. */
    String label() {
        return label;
    }
}
