package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.ConfigText;
import io.raftlock.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Where the addresses of the nodes come from. */
sealed interface NodeSource {
    String ENDPOINTS_VARIABLE = "RAFT_LOCK_ENDPOINTS";
    String FOLDER_VARIABLE = "RAFT_LOCK_CONFIG_DIR";

    /**
     * Loads the configuration of this machine's node from the file, or else as the variables say.
     */
    static NodeConfig ownNode(@Nullable Path file, Map<String, String> environment) {
        String variable = environment.getOrDefault("RAFT_LOCK_CONFIG", "");
        return ConfigLoader.of(file != null || variable.isBlank() ? file : Path.of(variable))
                .node();
    }

    List<Endpoint> endpoints();

    /** An explicit list of client addresses. */
    record Addresses(List<HostPort> addresses) implements NodeSource {
        @Override
        public List<Endpoint> endpoints() {
            return addresses.stream().map(Endpoint::new).toList();
        }
    }

    /**
     * A node's configuration, which also supplies the TLS settings and the admin secret.
     *
     * @param file null if the configuration comes entirely from environment variables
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
     * Returns the default source, for a command whose options specify no nodes.
     *
     * @throws CommandException if there is none, or it is invalid
     */
    static NodeSource find(Map<String, String> environment) {
        String endpointList = environment.getOrDefault(ENDPOINTS_VARIABLE, "");
        if (!endpointList.isBlank()) {
            return parse(ENDPOINTS_VARIABLE, endpointList);
        }
        String config = environment.getOrDefault("RAFT_LOCK_CONFIG", "");
        if (!config.isBlank()) {
            return new Configuration(Path.of(config));
        }
        if (!environment.getOrDefault("RAFT_LOCK_MEMBERS", "").isBlank()) {
            return new Configuration(null);
        }
        String folderOverride = environment.getOrDefault(FOLDER_VARIABLE, "");
        Path folder = Path.of(folderOverride.isBlank() ? "/etc/raft-lock" : folderOverride);
        Path endpointsFile = folder.resolve("endpoints");
        Path configFile = folder.resolve("node.yaml");
        if (Files.exists(endpointsFile)) {
            return parse(
                    endpointsFile.toString(), ConfigText.read(endpointsFile).replaceAll("#.*", ""));
        }
        if (Files.isReadable(configFile)) {
            return new Configuration(configFile);
        }
        throw noNodesError(
                Files.notExists(configFile)
                        ? "no nodes were specified"
                        : "this user may not read "
                                + configFile
                                + " (root and the group raft-lock may)",
                endpointsFile);
    }

    private static CommandException noNodesError(String problem, Path endpointsFile) {
        return new CommandException(
                "%s: pass --endpoints HOST:PORT or --config FILE, set %s, or list the addresses in %s"
                        .formatted(problem, ENDPOINTS_VARIABLE, endpointsFile));
    }

    private static Addresses parse(String origin, String text) {
        try {
            return new Addresses(
                    Stream.of(text.strip().split("[,\\s]+", -1)).map(HostPort::parse).toList());
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(origin + ": " + invalid.getMessage());
        }
    }
}
