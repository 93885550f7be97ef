package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.DataDirectory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The data directory of a node whose cluster has been bootstrapped. */
public final class BootstrappedNode {
    private BootstrappedNode() {}

    /** Makes the directory, unless it is there: so tests can start the members one by one. */
    public static void prepare(GroupSettings settings) throws NodeStartException {
        Path root = settings.storage().directory();
        String cluster = settings.cluster();
        String id = settings.nodeId();
        if (DataDirectory.membership(root, cluster, id, Enrollment::parse).isPresent()
                || DataDirectory.hasVoted(root)) {
            return;
        }
        List<MemberRecord> members =
                settings.members().stream()
                        .map(
                                member ->
                                        new MemberRecord(
                                                member.id(),
                                                "disk-of-" + member.id(),
                                                0,
                                                member.raftAddress(),
                                                member.clientAddress()))
                        .toList();
        Enrollment enrollment =
                new Enrollment(Enrollment.State.MEMBER, "disk-of-" + id, cluster, members);
        try (DataDirectory directory = DataDirectory.open(root, cluster, id)) {
            directory.saveMembership(enrollment.text());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
