package io.raftlock.chaos.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The fixed settings of a node.
 *
 * @param folder absolute path of the folder for configuration and log
 * @param dataDir absolute path of its data directory, which may be on a disk of its own
 * @param journals absolute path of the folder for journals
 * @param snapshotInterval in whole seconds
 * @param snapshotMargin number of entries between snapshots at least
 * @param more further lines of the configuration, only for what the run needs, since old builds
 *     reject keys that they do not know
 */
public record NodeSettings(
        Path folder,
        Path dataDir,
        Path journals,
        Duration snapshotInterval,
        int snapshotMargin,
        List<String> more) {
    /** What the harness shows to change the members. */
    public static final String ADMIN_SECRET = "secret-of-the-harness";

    public NodeSettings {
        more = List.copyOf(more);
    }

    /** Returns settings with the data in the node's folder, and the default for snapshots. */
    public static NodeSettings in(Path folder, Path journals) {
        return new NodeSettings(
                folder, folder.resolve("data"), journals, Duration.ofMinutes(5), 1_000, List.of());
    }

    /** Returns the configuration file. */
    public Path configFile() {
        return folder.resolve("node.yaml");
    }

    /** Returns the log file, which has the output of all lives. */
    public Path logFile() {
        return folder.resolve("node.log");
    }

    /**
     * Returns the journal of one life.
     *
     * @param life from 1
     */
    public Path journal(String node, int life) {
        return journals.resolve("%s-%d.journal".formatted(node, life));
    }

    List<String> yaml() {
        List<String> lines = new ArrayList<>();
        lines.add("snapshot:");
        lines.add("  interval: %ds".formatted(snapshotInterval.toSeconds()));
        lines.add("  margin: %d".formatted(snapshotMargin));
        lines.addAll(more);
        return lines;
    }
}
