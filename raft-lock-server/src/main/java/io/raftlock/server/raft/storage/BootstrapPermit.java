package io.raftlock.server.raft.storage;

import io.raftlock.server.raft.NodeStartException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The permission for one first start: a file in an empty data directory. It is lost together with
 * the data, so a node whose volume is missing never has it.
 */
public final class BootstrapPermit {
    static final String FILE = "may-bootstrap";

    private BootstrapPermit() {}

    /**
     * Gives the permission, and creates the directory if necessary. The node may be waiting for it.
     *
     * @throws NodeStartException if the directory has data, or cannot be written
     */
    public static void give(Path root, String cluster, String nodeId) throws NodeStartException {
        // Reading the membership fails if the directory belongs to something else.
        Optional<String> _ = DataDirectory.membership(root, cluster, nodeId, Function.identity());
        if (DataDirectory.hasVoted(root)) {
            throw new NodeStartException(
                    "node %s already has the data of a cluster in %s: start it as it is"
                            .formatted(nodeId, root));
        }
        try {
            FileOwner user = FileOwner.ofDataDirectory(root);
            PrivateDirectory.create(root, user);
            if (!isIn(root)) {
                user.take(Files.createFile(root.resolve(FILE)));
            }
            user.take(root);
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }

    public static boolean isIn(Path root) {
        return Files.exists(root.resolve(FILE));
    }

    /**
     * Removes the permission, if there is one. Call it once the node has durably become a member.
     */
    public static void useUp(Path root) throws NodeStartException {
        try {
            Files.deleteIfExists(root.resolve(FILE));
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }
}
