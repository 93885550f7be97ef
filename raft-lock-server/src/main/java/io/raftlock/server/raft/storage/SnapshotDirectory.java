package io.raftlock.server.raft.storage;

import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_META_FILE;
import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_PREFIX;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;

import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.Member;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A snapshot in the engine's layout, written while the engine is not running.
 *
 * @param index the snapshot's last included index
 * @param term the snapshot's last included term
 * @param voter the only member of the cluster
 */
record SnapshotDirectory(Snapshot state, long index, long term, Member voter) {
    /** Returns the name under which the engine finds the snapshot. */
    String name() {
        return JRAFT_SNAPSHOT_PREFIX + index;
    }

    /** Creates the directory; its files are on disk when this returns. */
    void write(Path directory) throws IOException {
        SnapshotFile.write(state, directory.resolve(SnapshotFile.NAME));
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        table.setMeta(
                SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(index)
                        .setLastIncludedTerm(term)
                        .addPeers(voter.peer().toString())
                        .build());
        table.addFile(SnapshotFile.NAME, LocalFileMeta.getDefaultInstance());
        Path file = directory.resolve(JRAFT_SNAPSHOT_META_FILE);
        if (!table.saveToFile(file.toString())) {
            throw new IOException("the engine did not write " + file);
        }
    }
}
