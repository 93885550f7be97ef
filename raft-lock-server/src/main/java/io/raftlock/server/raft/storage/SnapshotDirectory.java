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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A snapshot in the engine's layout, written while the engine is not running.
 *
 * @param index the snapshot's last included index
 * @param term the snapshot's last included term
 * @param voter the only member of the cluster
 */
record SnapshotDirectory(Snapshot state, long index, long term, Member voter) {
    /** Returns the index of the newest snapshot in the directory, or 0 if there is none. */
    static long newestIndex(Path snapshots) throws IOException {
        try (Stream<Path> paths = Files.list(snapshots)) {
            return paths.map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> name.matches(JRAFT_SNAPSHOT_PREFIX + "[0-9]{1,18}"))
                    .mapToLong(
                            name -> Long.parseLong(name.substring(JRAFT_SNAPSHOT_PREFIX.length())))
                    .max()
                    .orElse(0);
        } catch (NoSuchFileException missing) {
            return 0;
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    static Path pathOf(Path snapshots, long index) {
        return snapshots.resolve(JRAFT_SNAPSHOT_PREFIX + index);
    }

    /** Returns the files that the snapshot at this index consists of. */
    static List<Path> filesOf(Path snapshots, long index) {
        Path snapshot = pathOf(snapshots, index);
        return List.of(
                snapshot.resolve(SnapshotFile.NAME), snapshot.resolve(JRAFT_SNAPSHOT_META_FILE));
    }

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
