package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.DataDirectory;

import java.nio.file.Path;
import java.util.List;

/**
 * The identity of the founding (first) member of a cluster that starts from an existing state, such
 * as a backup.
 *
 * @param disk the random id of its data directory
 * @param membershipText the content of its membership file
 */
public record Founding(String disk, String membershipText) {

    /**
     * Returns the restore grace period of the cluster in that data directory; 0 if it was not
     * restored.
     */
    public static long graceMillisOf(Path dataDir, String cluster, String nodeId)
            throws NodeStartException {
        return DataDirectory.membership(dataDir, cluster, nodeId, Enrollment::parse)
                .map(saved -> saved.origin().graceMillis())
                .orElse(0L);
    }

    /**
     * Generates a new cluster id and a disk id for the founding member. The other arguments are
     * saved as the cluster's {@link Origin}.
     *
     * @param epochBase the number above which the cluster's fencing tokens start
     * @param graceMillis the length of the restore grace period
     * @param tokenLead how far {@code epochBase} exceeds the lowest base that a restore would
     *     choose, which depends on the current time
     */
    public static Founding of(
            Member member, long epochBase, long graceMillis, long tokenLead, Lineage predecessor) {
        String disk = Enrollment.randomId();
        MemberRecord self =
                new MemberRecord(
                        member.id(), disk, 0, member.raftAddress(), member.clientAddress());
        Enrollment enrollment =
                new Enrollment(State.MEMBER, disk, Enrollment.randomId(), List.of(self))
                        .withOrigin(
                                new Origin(
                                        epochBase,
                                        graceMillis,
                                        tokenLead,
                                        predecessor.asPredecessors()));
        return new Founding(disk, enrollment.text());
    }
}
