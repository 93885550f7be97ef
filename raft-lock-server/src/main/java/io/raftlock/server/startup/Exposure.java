package io.raftlock.server.startup;

import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.SavedState;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node that other machines can reach demands of its callers: TLS and a user, unless {@code
 * insecure} is set.
 *
 * @param isClosed whether the node makes these demands
 * @param allowsPlainText whether it has TLS, but accepts connections without it too
 */
public record Exposure(boolean isClosed, boolean allowsPlainText) {

    /**
     * Judges a node before it starts. Changes nothing, and works while the node is running.
     *
     * @throws ConfigException if the node must not start
     */
    public static Exposure judge(NodeConfig config) throws NodeStartException {
        if (!config.needsProtection()) {
            return new Exposure(false, false);
        }
        if (config.tls().isEmpty()) {
            throw new ConfigException(
                    "tls",
                    "missing on a node whose %s other machines can reach: set up TLS and users (docs/operate/security.md), or set \"insecure: true\" to serve anybody in plain text"
                            .formatted(config.exposedKey().orElseThrow()));
        }
        if (hasRunOpen(config.dataDir())) {
            throw new ConfigException(
                    "insecure",
                    "not set, but this node's data is of a cluster without users, whose clients"
                            + " would be locked out: set \"insecure: true\", either for good, or"
                            + " until the running node has users (docs/operate/access.md)");
        }
        return new Exposure(true, config.tls().get().mode() == Tls.Mode.OPTIONAL);
    }

    /**
     * Whether callers without credentials may rely on the cluster. Before format 9, every cluster
     * without users served them; a new one begins at the first format and skips those.
     */
    private static boolean hasRunOpen(Path dataDir) throws NodeStartException {
        if (!DataDirectory.hasVoted(dataDir)) {
            return false;
        }
        Engine.prepareStorage(dataDir);
        return SavedState.ifWithoutUsers(dataDir)
                .filter(
                        state ->
                                !state.sessions().isEmpty()
                                        || !state.locks().isEmpty()
                                        || (state.format() > Snapshot.FIRST_FORMAT
                                                && state.format() < Snapshot.SAFE_DEFAULTS_FORMAT))
                .isPresent();
    }

    /**
     * Describes what an operator has left open on a closed node, as a phrase that follows the words
     * "this node". Empty if there is nothing.
     */
    public String describe(ReplicatedLog log) {
        List<String> openings = new ArrayList<>();
        if (isClosed && allowsPlainText) {
            openings.add("also accepts connections without TLS, because tls.mode is optional");
        }
        User anyone = log.read(state -> state.access().find(User.ANYONE.name()));
        if (isClosed && anyone != null && !anyone.rights().isEmpty()) {
            openings.add("serves callers without credentials as the user \"anyone\"");
        }
        return String.join(", and ", openings);
    }
}
