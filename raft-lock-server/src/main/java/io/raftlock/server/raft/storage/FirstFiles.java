package io.raftlock.server.raft.storage;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The initial contents of a new data directory, for a cluster that starts from an existing state,
 * such as a backup. The directory belongs to the cluster's only voter, and has a snapshot at the
 * first index but no log.
 *
 * @param cluster name of the cluster
 * @param voter the node that gets the directory
 * @param membership the text for {@link DataDirectory#saveMembership}
 * @param state the state at {@link #INDEX}
 */
public record FirstFiles(String cluster, Member voter, String membership, Snapshot state) {
    /** The log index of the state; the first entry follows it. */
    public static final long INDEX = 1;

    private static final long TERM = 1;

    /** Creates the directory; its files are on disk when this returns. */
    void write(Path root) throws IOException, NodeStartException {
        try (DataDirectory directory = DataDirectory.open(root, cluster, voter.id())) {
            directory.saveMembership(membership);
            VoteFile.create(
                    directory.meta().resolve(VoteStorage.FILE),
                    new VoteFile.Vote(TERM, PeerId.emptyPeer().toString()));
            // An empty floor promises no entries, but proves that the files above were there.
            DurableFile.write(LogFloor.pathIn(root), new byte[0]);
            SnapshotDirectory snapshot = new SnapshotDirectory(state, INDEX, TERM, voter);
            snapshot.write(directory.snapshot().resolve(snapshot.name()));
        }
    }
}
