package io.raftlock.server.raft.storage;

import io.raftlock.server.raft.NodeStartException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The data directory of one node, with its log, vote and snapshots. The directory records which
 * node it belongs to, so that no other node can start in it. It is locked against other processes
 * while it is open.
 */
public final class DataDirectory implements AutoCloseable {
    /** Advice to the operator for a directory with a missing or damaged file. */
    public static final String REBUILD =
            "if the other nodes have a leader, move the data directory aside and run \"raft-lock"
                    + " members replace\", otherwise use \"raft-lock recover\" (see \"Rebuild a node\""
                    + " in docs/operate/runbook.md)";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private static final String FORMAT = "format=1";
    static final String LOCK = "lock";
    static final String IDENTITY = "identity";
    static final String MEMBERSHIP = "membership";
    static final String RIVALS = "other-clusters";
    static final String HISTORY = "history";
    static final String LOG_DIRECTORY = "log";
    static final String META = "meta";
    static final String SNAPSHOT = "snapshot";

    private static final String DISK_ID_PREFIX = "disk=";

    /** The subdirectories for the log, the vote and the snapshots. */
    static final List<String> RAFT_SUBDIRECTORIES = List.of(LOG_DIRECTORY, META, SNAPSHOT);

    private final Path root;
    private final FileChannel lock;
    private final FileOwner user;

    private DataDirectory(Path root, FileChannel lock, FileOwner user) {
        this.root = root;
        this.lock = lock;
        this.user = user;
    }

    /**
     * Reads the node's saved membership without modifying the directory. Returns empty if the
     * directory is new, or was written by a version that did not save the membership.
     *
     * @throws NodeStartException if the directory belongs to another node, or has lost the file
     */
    public static <T> Optional<T> membership(
            Path root, String cluster, String nodeId, Function<String, T> parser)
            throws NodeStartException {
        Path file = root.resolve(MEMBERSHIP);
        try {
            checkIdentity(root, new Identity(cluster, nodeId));
            if (Files.exists(file)) {
                return Optional.of(parser.apply(Files.readString(file)));
            }
            if (hasRun(root)) {
                throw new DamagedFileException(file, "is missing");
            }
            return Optional.empty();
        } catch (IOException failure) {
            throw unusable(root, failure);
        } catch (IllegalArgumentException damage) {
            throw new DamagedFileException(file, "is damaged (%s)".formatted(damage.getMessage()));
        }
    }

    /** Returns the disk id in the membership file, if there is such a file. */
    static Optional<String> diskId(Path root) throws IOException {
        Path file = root.resolve(MEMBERSHIP);
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith(DISK_ID_PREFIX))
                        .map(line -> line.substring(DISK_ID_PREFIX.length()))
                        .findFirst();
    }

    /**
     * Whether the node has certainly saved a vote and a membership. Versions without a {@link
     * LogFloor} leave no such proof.
     */
    private static boolean hasRun(Path root) {
        return Files.exists(LogFloor.pathIn(root));
    }

    /** Whether the node has certainly saved a vote, even if its log is empty. */
    public boolean mustHaveVote() {
        return hasRun(root) || !isMissingOrEmpty(snapshot());
    }

    /**
     * Whether the node may have voted, which is assumed if its directory has any Raft data: a log,
     * a vote or a snapshot.
     */
    public static boolean hasVoted(Path root) {
        return RAFT_SUBDIRECTORIES.stream()
                .anyMatch(subdirectory -> !isMissingOrEmpty(root.resolve(subdirectory)));
    }

    private static boolean isMissingOrEmpty(Path subdirectory) {
        String[] fileNames = subdirectory.toFile().list();
        return fileNames == null || Stream.of(fileNames).allMatch(DataFiles::isIgnored);
    }

    /** Opens the directory for the given node, creating it if it does not exist. */
    public static DataDirectory open(Path root, String cluster, String nodeId)
            throws NodeStartException {
        Identity ownIdentity = new Identity(cluster, nodeId);
        try {
            checkIdentity(root, ownIdentity);
            FileOwner user = FileOwner.ofDataDirectory(root);
            PrivateDirectory.create(root, user);
            FileChannel lock = lock(root);
            try {
                prepare(root, ownIdentity);
                PrivateDirectory.restrict(root);
                DataFiles.deleteScratch(root);
                DataDirectory dataDirectory = new DataDirectory(root, lock, user);
                dataDirectory.restoreOwnership();
                return dataDirectory;
            } catch (IOException | NodeStartException failure) {
                lock.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw unusable(root, failure);
        }
    }

    /** Returns an exception that says why a node cannot use its directory, and what to do. */
    public static NodeStartException unusable(Path root, IOException failure) {
        return new NodeStartException(
                "data directory %s cannot be used %s"
                        .formatted(
                                root,
                                DiskFault.explain(
                                        root,
                                        failure,
                                        "check that its disk works, and that the user that runs the"
                                                + " node has write access to it")),
                failure);
    }

    /**
     * Saves the text that {@link #membership} parses. The text is on disk when this method returns.
     */
    public void saveMembership(String text) throws IOException {
        DurableFile.write(root.resolve(MEMBERSHIP), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the nodes of other clusters that this node has met. */
    public static List<String> rivals(Path root) throws NodeStartException {
        Path file = root.resolve(RIVALS);
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException failure) {
            throw unusable(root, failure);
        }
    }

    /** Saves what {@link #rivals} returns. */
    public void saveRivals(List<String> rivals) throws IOException {
        DurableFile.write(
                root.resolve(RIVALS), String.join("\n", rivals).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Gives files owned by the root user back to the service user, in case the node was run
     * manually as root.
     */
    private void restoreOwnership() {
        try {
            user.chownDataDirectory(root);
        } catch (IOException failure) {
            LOG.warn(
                    "some files in {} still belong to root ({}): run chown -R before another user starts the node",
                    root,
                    failure.toString());
        }
    }

    public Path log() {
        return root.resolve(LOG_DIRECTORY);
    }

    /** Returns the directory for Raft's metadata: the term and the vote. */
    public Path meta() {
        return root.resolve(META);
    }

    public Path snapshot() {
        return root.resolve(SNAPSHOT);
    }

    /**
     * Returns the lock history's directory. A damaged history never prevents a node from starting.
     */
    public static Path history(Path root) {
        return root.resolve(HISTORY);
    }

    /** Unlocks the directory. */
    @Override
    public void close() {
        restoreOwnership();
        try {
            lock.close();
        } catch (IOException ignored) {
            // The lock is released when the process exits, at the latest.
        }
    }

    private static void checkIdentity(Path root, Identity ownIdentity)
            throws IOException, NodeStartException {
        if (!Files.exists(root)) {
            return;
        }
        Identity owner = Identity.read(root, ownIdentity);
        if (owner == null) {
            OfflineDirectory.requireNoInterruptedReplacement(root);
            if (Files.exists(root.resolve(META).resolve(VoteStorage.FILE))) {
                throw new DamagedFileException(root.resolve(IDENTITY), "is missing");
            }
            requireEmpty(root);
        } else {
            owner.requireSame(ownIdentity, root);
        }
    }

    private static void requireEmpty(Path root) throws IOException, NodeStartException {
        try (Stream<Path> files = Files.list(root)) {
            // An interrupted first start leaves a lock file and empty subdirectories.
            if (files.anyMatch(file -> !isAllowedInNewDirectory(file))) {
                throw new NodeStartException(
                        ("data directory %s holds files but no \"%s\" file, so it does not belong"
                                        + " to raft-lock: use an empty or new directory")
                                .formatted(root, IDENTITY));
            }
        }
    }

    private static boolean isAllowedInNewDirectory(Path file) {
        String name = String.valueOf(file.getFileName());
        if (RAFT_SUBDIRECTORIES.contains(name)) {
            return Files.isDirectory(file) && Files.isReadable(file) && isMissingOrEmpty(file);
        }
        return name.equals(LOCK)
                || name.equals(BootstrapPermit.FILE)
                || (name.equals(HISTORY) && isHistory(file))
                || name.equals(IDENTITY + DurableFile.TEMP_SUFFIX)
                || DataFiles.isIgnored(name);
    }

    /**
     * Whether the directory looks like a lock history. An unrelated directory with the same name
     * must not be mistaken for a damaged history.
     */
    private static boolean isHistory(Path directory) {
        return Files.isDirectory(directory)
                && (isMissingOrEmpty(directory) || Files.exists(directory.resolve("CURRENT")));
    }

    static FileChannel lock(Path root) throws IOException, NodeStartException {
        Optional<FileChannel> channel = LockFile.tryLock(root.resolve(LOCK));
        if (channel.isEmpty()) {
            throw new NodeStartException(
                    ("data directory %s is in use by another process: stop that process, or give"
                                    + " each node a directory of its own")
                            .formatted(root));
        }
        return channel.get();
    }

    private static void prepare(Path root, Identity ownIdentity)
            throws IOException, NodeStartException {
        checkIdentity(root, ownIdentity);
        if (!Files.exists(root.resolve(IDENTITY))) {
            for (String subdirectory : RAFT_SUBDIRECTORIES) {
                Files.createDirectories(root.resolve(subdirectory));
            }
            ownIdentity.write(root);
        }
        for (String subdirectory : RAFT_SUBDIRECTORIES) {
            if (!Files.isDirectory(root.resolve(subdirectory))) {
                throw new NodeStartException(
                        ("data directory %s is missing \"%s\", and a node without its log or its"
                                        + " vote endangers the cluster: %s")
                                .formatted(root, subdirectory, REBUILD));
            }
        }
    }

    /** The node that the directory belongs to. */
    private record Identity(String cluster, String nodeId) {

        static @Nullable Identity read(Path root, Identity expected)
                throws IOException, NodeStartException {
            Path file = root.resolve(IDENTITY);
            if (!Files.exists(file)) {
                return null;
            }
            String content = Files.readString(file);
            if (expected.text().startsWith(content)
                    && !expected.text().strip().equals(content.strip())) {
                throw new DamagedFileException(file, "is damaged (it is incomplete)");
            }
            List<String> lines = content.lines().toList();
            if (lines.isEmpty() || !lines.get(0).equals(FORMAT)) {
                throw new NodeStartException(
                        ("data directory %s does not have the format that this version supports"
                                        + " (%s): run the version that created it, or a newer one")
                                .formatted(root, FORMAT));
            }
            if (lines.size() != 3
                    || !lines.get(1).startsWith("cluster=")
                    || !lines.get(2).startsWith("node=")) {
                throw new DamagedFileException(
                        file, "is damaged (it should contain the format, cluster and node)");
            }
            return new Identity(
                    lines.get(1).substring("cluster=".length()),
                    lines.get(2).substring("node=".length()));
        }

        void requireSame(Identity ownIdentity, Path root) throws NodeStartException {
            if (!equals(ownIdentity)) {
                throw new NodeStartException(
                        ("data directory %s belongs to node \"%s\" of cluster \"%s\", but this is"
                                        + " node \"%s\" of cluster \"%s\": use this node's own directory")
                                .formatted(
                                        root,
                                        nodeId,
                                        cluster,
                                        ownIdentity.nodeId,
                                        ownIdentity.cluster));
            }
        }

        /** Writes the whole file or nothing, even if the machine crashes. */
        void write(Path root) throws IOException {
            DurableFile.write(root.resolve(IDENTITY), text().getBytes(StandardCharsets.UTF_8));
        }

        private String text() {
            return String.join("\n", FORMAT, "cluster=" + cluster, "node=" + nodeId) + "\n";
        }
    }
}
