package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Where the addresses of the nodes come from. */
sealed interface NodeSource {
    String ENDPOINTS_VARIABLE = "RAFT_LOCK_ENDPOINTS";
    String FOLDER_VARIABLE = "RAFT_LOCK_CONFIG_DIR";

    List<Endpoint> endpoints();

    /** Client addresses, and nothing else. */
    record Addresses(List<HostPort> addresses) implements NodeSource {
        @Override
        public List<Endpoint> endpoints() {
            return addresses.stream().map(Endpoint::new).toList();
        }
    }

    /**
     * The configuration of a node, which also tells of TLS and the secret.
     *
     * @param file null if all of it is in variables
     */
    record Configuration(@Nullable Path file) implements NodeSource {
        @Override
        public List<Endpoint> endpoints() {
            return ConfigLoader.loadMembers(file).stream()
                    .map(
                            member ->
                                    new Endpoint(
                                            member.id(), member.client(), member.raft().toString()))
                    .toList();
        }
    }

    /**
     * Returns the source for a command whose options name none.
     *
     * @throws CommandException if there is none, or it is wrong
     */
    static NodeSource find(Map<String, String> environment) {
        String listed = environment.getOrDefault(ENDPOINTS_VARIABLE, "");
        if (!listed.isBlank()) {
            return parse(ENDPOINTS_VARIABLE, listed);
        }
        String config = environment.getOrDefault("RAFT_LOCK_CONFIG", "");
        if (!config.isBlank()) {
            return new Configuration(Path.of(config));
        }
        if (!environment.getOrDefault("RAFT_LOCK_MEMBERS", "").isBlank()) {
            return new Configuration(null);
        }
        String named = environment.getOrDefault(FOLDER_VARIABLE, "");
        Path folder = Path.of(named.isBlank() ? "/etc/raft-lock" : named);
        Path list = folder.resolve("endpoints");
        Path node = folder.resolve("node.yaml");
        if (Files.exists(list)) {
            try {
                return parse(list.toString(), Files.readString(list).replaceAll("#.*", ""));
            } catch (IOException failure) {
                throw missing(list + " cannot be read (" + failure + ")", list);
            }
        }
        if (Files.isReadable(node)) {
            return new Configuration(node);
        }
        throw missing(
                Files.notExists(node)
                        ? "no nodes were specified"
                        : "this user may not read " + node + " (root and the group raft-lock may)",
                list);
    }

    private static CommandException missing(String problem, Path list) {
        return new CommandException(
                ExitCode.CANNOT_START,
                "%s: pass --endpoints HOST:PORT or --config FILE, set %s, or list the addresses in %s"
                        .formatted(problem, ENDPOINTS_VARIABLE, list));
    }

    private static Addresses parse(String origin, String text) {
        try {
            return new Addresses(
                    Stream.of(text.strip().split("[,\\s]+", -1)).map(HostPort::parse).toList());
        } catch (IllegalArgumentException wrong) {
            throw new CommandException(ExitCode.CANNOT_START, origin + ": " + wrong.getMessage());
        }
    }
}
