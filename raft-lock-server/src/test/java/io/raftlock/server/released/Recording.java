package io.raftlock.server.released;

import static java.util.stream.Collectors.joining;

import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;
import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupFiles;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.SampleState;
import io.raftlock.server.lock.Snapshot;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * A folder with a stopped node's data directory, a backup of the same state, and what the release
 * that wrote them said about that state. The locks under {@code snapshot/} are in the node's
 * snapshot, and those under {@code log/} only in its log.
 */
record Recording(Path folder) {
    private static final String DATA = "data.zip";
    private static final String STATE = "state.properties";

    /** Records this build, with a node that runs in {@code scratch}. */
    void write(Path scratch) throws Exception {
        String eagerSnapshots = "bootstrap: true\nsnapshot: {interval: 1s, margin: 1}\n";
        try (SingleNode node = new SingleNode(scratch, eagerSnapshots)) {
            SampleState sample = new SampleState(node::run, node::state);
            sample.addFirstUsers();
            // Only the second snapshot shortens the log.
            awaitSnapshot(node, scratch);
            sample.add("snapshot");
            awaitSnapshot(node, scratch);
        }
        SingleNode node = new SingleNode(scratch, "");
        String history;
        try (node) {
            new SampleState(node::run, node::state).add("log");
            history = node.awaitEndedHolds();
        }
        Snapshot state = node.state();
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve(STATE),
                "format=%d\ndigest=%s\nholds=%s\nhistory=%s\n"
                        .formatted(state.format(), StateDigest.of(state), holds(state), history));
        BackupFiles.write(Backup.of(SingleNode.CLUSTER, Instant.now(), state), backup());
        pack(SingleNode.dataIn(scratch));
    }

    private static void awaitSnapshot(SingleNode node, Path scratch) {
        Path snapshots = SingleNode.dataIn(scratch).resolve("snapshot");
        Await.until(
                "a snapshot has the whole state",
                Patience.LONG,
                () -> Files.exists(snapshots.resolve("snapshot_" + node.state().appliedIndex())));
    }

    private void pack(Path data) throws IOException {
        try (ZipOutputStream zip =
                        new ZipOutputStream(Files.newOutputStream(folder.resolve(DATA)));
                Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }

    void unpack(Path data) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder.resolve(DATA)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = data.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }

    Path backup() {
        return folder.resolve("cluster.backup");
    }

    /** Returns the recorded {@code format}, {@code digest}, {@code holds} or {@code history}. */
    String expected(String key) throws IOException {
        Properties state = new Properties();
        try (Reader in = Files.newBufferedReader(folder.resolve(STATE))) {
            state.load(in);
        }
        return state.getProperty(key);
    }

    /** Returns the holds of a state, as {@code name:token}. */
    static String holds(Snapshot state) {
        return state.locks().stream()
                .flatMap(
                        lock ->
                                lock.holds().stream()
                                        .map(hold -> lock.name().value() + ":" + hold.token()))
                .sorted()
                .collect(joining(" "));
    }
}
