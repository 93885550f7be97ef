package io.raftlock.server.lock;

/** One step of a membership change. */
public sealed interface MembershipStep {

    /** The member catches up without a vote, and then becomes a voter. */
    record Add(MemberRecord member) implements MembershipStep {
        /**
         * Whether the cluster is still waiting for the new member's node to make contact. Until
         * then, the Raft engine does not know the member.
         */
        public boolean isAwaited() {
            return member.disk().isEmpty();
        }
    }

    /** The voter with the given id loses its vote, and then leaves the cluster. */
    record Remove(String id) implements MembershipStep {}
}
