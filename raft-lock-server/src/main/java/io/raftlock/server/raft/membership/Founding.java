package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.DataDirectory;

import java.nio.file.Path;
import java.util.List;

/**
 * The only member of a new cluster, which gets its state from elsewhere.
 *
 * @param disk random id of its data directory
 * @param membershipText what its data directory has to say about its membership
 */
public record Founding(String disk, String membershipText) {

    /** Returns the grace period of the cluster in that data directory; 0 if it was not restored. */
    public static long graceMillisOf(Path root, String cluster, String nodeId)
            throws NodeStartException {
        return DataDirectory.membership(root, cluster, nodeId, Enrollment::parse)
                .map(saved -> saved.origin().graceMillis())
                .orElse(0L);
    }

    /**
     * Draws the ids of a new cluster and of the disk of its only member. The numbers are those of
     * {@link Origin}.
     */
    public static Founding of(Member member, long epochBase, long graceMillis, long tokenLead) {
        String disk = Enrollment.randomId();
        MemberRecord self =
                new MemberRecord(
                        member.id(), disk, 0, member.raftAddress(), member.clientAddress());
        Enrollment enrollment =
                new Enrollment(State.MEMBER, disk, Enrollment.randomId(), List.of(self))
                        .with(new Origin(epochBase, graceMillis, tokenLead));
        return new Founding(disk, enrollment.text());
    }
}
