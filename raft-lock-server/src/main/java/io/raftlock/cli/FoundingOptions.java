package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.ExitCode;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.ServerConfig;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.NodeStartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** What the commands have in common that found a new cluster in the place of a lost one. */
final class FoundingOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Configuration of the node that founds the new cluster. Default: the variables RAFT_LOCK_NODE_ID and so on.")
    private @Nullable Path file;

    @Option(
            names = "--above",
            paramLabel = "TOKEN",
            description =
                    "Start tokens above this one. Only needed if the clock cannot tell: without it,"
                            + " the command says so.")
    private @Nullable Long above;

    /** What is left of the lost cluster, and when that was saved. */
    record Copy(Snapshot state, long highestToken, Instant saved) {}

    ServerConfig load() {
        if (above != null && (above < 0 || above > FirstState.MAX_BASE)) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "--above: found %d, expected a token from 0 to %d"
                            .formatted(above, FirstState.MAX_BASE));
        }
        return ConfigLoader.of(file).node().server();
    }

    /** Returns what tokens start above. */
    long epochBase(Copy copy) throws BackupException {
        return FirstState.epochBase(
                copy.saved(),
                copy.highestToken(),
                Instant.now(),
                above == null ? OptionalLong.empty() : OptionalLong.of(above));
    }

    /**
     * Whether nothing is left to do, as an earlier attempt that was interrupted is finished now.
     */
    static boolean isFinished(ServerConfig config, Founder founder, Output output) {
        if (founder.wasInterrupted()) {
            output.prose()
                    .printf(
                            "An earlier attempt had been interrupted, and is finished now. Node %s can start"
                                    + " with its new data in %s.%n",
                            config.nodeId(), config.dataDir());
            output.printIfJson(json(config, "resumed"));
        }
        return founder.wasInterrupted();
    }

    /** Writes the new data directory, and says what to do next. */
    static void found(
            ServerConfig config, Founder founder, Copy copy, long epochBase, Output output)
            throws NodeStartException {
        Optional<Path> kept = founder.found(copy.state(), epochBase);
        PrintWriter out = output.prose();
        out.printf(
                "Node %s can start now, as the first member of a new cluster %s:%n",
                config.nodeId(), config.cluster());
        out.printf("- its data is in %s%n", config.dataDir());
        kept.ifPresent(old -> out.printf("- the data of before is in %s%n", old));
        out.printf("- tokens start above %d%n", epochBase);
        out.printf(
                "- clients get sessions %s after the start, when nobody can believe any more to hold"
                        + " a lock of before%n",
                DurationText.format(Duration.ofMillis(FirstState.graceMillis(copy.state()))));
        String others = others(config);
        if (!others.isEmpty()) {
            out.printf(
                    "Start %s with empty data directories: they are added one after the other.%n",
                    others);
        }
        output.printIfJson(
                json(config, "founded")
                        .put("oldDataDir", kept.map(Path::toString).orElse(null))
                        .put("tokensAbove", Long.toString(epochBase))
                        .put("graceMillis", FirstState.graceMillis(copy.state())));
    }

    private static ObjectNode json(ServerConfig config, String outcome) {
        return JsonText.object()
                .put("outcome", outcome)
                .put("node", config.nodeId())
                .put("cluster", config.cluster())
                .put("dataDir", config.dataDir().toString());
    }

    private static String others(ServerConfig config) {
        return config.members().stream()
                .map(ServerConfig.Member::id)
                .filter(id -> !id.equals(config.nodeId()))
                .collect(Collectors.joining(", "));
    }
}
