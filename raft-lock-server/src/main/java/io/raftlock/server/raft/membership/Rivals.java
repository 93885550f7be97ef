package io.raftlock.server.raft.membership;

import io.raftlock.server.raft.NodeStartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The nodes that this node has met as members of another cluster with its own cluster's name, each
 * as its id and address. If one of them is among its configured members, clients take both clusters
 * for one, so only a cluster that has a majority of that list may go on.
 *
 * <p>Meetings are saved, because the others may have stopped by the time that this node gets such a
 * list. A rival is forgotten when it returns without its cluster. Thread-safe.
 */
final class Rivals {
    private static final Logger LOG = LoggerFactory.getLogger(Rivals.class);
    private static final int MAX_REMEMBERED = 64;

    /** Where the rivals are saved. */
    interface Disk {
        void save(List<String> rivals) throws IOException, NodeStartException;
    }

    private final String clusterName;
    private final List<String> configured;
    private final Disk disk;

    /** Oldest first. Readers do not need the lock, which is held during disk I/O. */
    private volatile List<String> known;

    Rivals(String clusterName, List<String> configured, List<String> saved, Disk disk) {
        this.clusterName = clusterName;
        this.configured = configured;
        this.disk = disk;
        known = saved;
    }

    /** Notes a meeting with a node whose cluster has neither replaced ours nor been replaced. */
    void met(Enrollment own, Introduction peer) {
        Enrollment other = peer.enrollment();
        boolean isRival =
                other.isMember()
                        && peer.group().equals(clusterName)
                        && !other.cluster().isEmpty()
                        && !other.cluster().equals(own.cluster());
        if (own.isMember() && !own.cluster().isEmpty()) {
            other.member(peer.nodeId())
                    .map(Enrollment::idAndAddress)
                    .filter(node -> known.contains(node) != isRival)
                    .ifPresent(node -> update(node, isRival));
        }
    }

    private synchronized void update(String node, boolean isRival) {
        List<String> next = new ArrayList<>(known);
        next.remove(node);
        if (isRival) {
            next.add(node);
        }
        next = next.subList(Math.max(0, next.size() - MAX_REMEMBERED), next.size());
        try {
            disk.save(next);
        } catch (IOException | NodeStartException failure) {
            LOG.warn("The meeting with {} cannot be saved: {}", node, failure.getMessage());
        }
        known = next;
    }

    /** Whether the node's cluster lacks a majority of the configured members. */
    boolean isOutnumbered(Enrollment own) {
        // A restored cluster learns from its first state that it is to add all configured members.
        boolean isJustRestored = own.version() == 0 && own.origin().epoch() > 0;
        long ownCount = configured.stream().filter(own.addresses()::contains).count();
        return own.isMember() && !isJustRestored && 2 * ownCount <= configured.size();
    }

    /** Returns the rivals for which this node must stop. */
    List<String> toYieldTo(Enrollment own) {
        return known.stream()
                .filter(node -> configured.contains(node) && isOutnumbered(own))
                .sorted()
                .toList();
    }
}
