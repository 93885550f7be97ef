package io.raftlock.protocol;

/** A node's membership status. The codes are part of the protocol. */
public enum MemberState {
    VOTER(1),
    /**
     * The cluster is waiting for the member's node to start, either with an empty disk or with its
     * new addresses.
     */
    AWAITED(2),
    /** The member is catching up, and cannot vote yet. */
    JOINING(3),
    /** The member is about to lose its vote. */
    LEAVING(4);

    private final int code;

    MemberState(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }
}
