package io.raftlock.server.raft.membership;

import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;

import java.util.List;

/**
 * Startup errors that explain why a node must not join its cluster, and what the operator can do.
 */
public final class StartErrors {
    private StartErrors() {}

    /** Returns the message for a node whose cluster was replaced by a restored one. */
    static String superseded(GroupSettings settings) {
        return ("node %s has the data of a cluster that \"restore\" or \"recover\" has replaced,"
                        + " and must not serve again: to join the new cluster, move %s away and"
                        + " start the node empty; to continue with this data instead, stop all"
                        + " nodes and run \"raft-lock recover\" here")
                .formatted(settings.nodeId(), settings.storage().directory());
    }

    static String rivalled(GroupSettings settings, List<String> rivals) {
        return ("node %s stops, because two clusters named %s would grant the same locks: its own, and that of %s in \"members\". If they are meant to be separate, correct that list."
                        + " Otherwise keep one, and start the other's nodes with empty data directories (docs/operate/runbook.md, \"Two clusters\")")
                .formatted(settings.nodeId(), settings.cluster(), String.join(", ", rivals));
    }

    static String removed(GroupSettings settings) {
        return ("node %s was removed from its cluster, and no longer takes part: to add it again,"
                        + " move %s away and start it empty")
                .formatted(settings.nodeId(), settings.storage().directory());
    }

    /**
     * Returns an error that stops the node for good: restarting with the same data cannot succeed.
     */
    public static NodeStartException forGood(String message) {
        return new NodeStartException(message, new NodeRemovedException(message));
    }

    static NodeStartException outdatedMembers(GroupSettings settings, List<String> ids) {
        return new NodeStartException(
                "node %s cannot run beside %s, whose release is older than 0.5.0: upgrade all nodes to 0.5.0 first, or stop them all before you start this release"
                        .formatted(settings.nodeId(), String.join(", ", ids)));
    }

    static NodeStartException noLongerEmpty(GroupSettings settings) {
        return new NodeStartException(
                "data directory %s was empty when node %s started, and has data now: start the node again"
                        .formatted(settings.storage().directory(), settings.nodeId()));
    }

    /**
     * Returns the error for a member that has lost its data.
     *
     * @param reporterId the member that has a different disk id for this node
     */
    static NodeStartException lostDisk(GroupSettings settings, String reporterId) {
        return new NodeStartException(
                ("node %s has no data in %s, but its cluster already exists, according to %s:"
                                + " without its data it would endanger locks that are held. If"
                                + " \"data-dir\" is wrong or a disk is not mounted, correct that; if the"
                                + " disk is lost, run \"raft-lock members replace %s\" and start the node"
                                + " again (docs/operate/runbook.md, \"A disk is lost\")")
                        .formatted(
                                settings.nodeId(),
                                settings.storage().directory(),
                                reporterId,
                                settings.nodeId()));
    }

    /**
     * Returns the error for a node whose address changed without a membership update.
     *
     * @param recordedAddress the node's address in the cluster's membership
     */
    static NodeStartException addressMismatch(
            String id, String configuredAddress, String recordedAddress) {
        return new NodeStartException(
                ("\"members\" has node %s at %s, but its cluster has it at %s: restore that address,"
                                + " or tell the cluster with \"raft-lock members update %s --raft %s\", and"
                                + " start the node again; if a majority of the nodes has moved, there is no"
                                + " leader to tell, so use \"raft-lock recover\" (docs/operate/runbook.md, \"All"
                                + " addresses have changed\")")
                        .formatted(id, configuredAddress, recordedAddress, id, configuredAddress));
    }
}
