package io.raftlock.connection;

import io.raftlock.protocol.Response.ClusterIdentity;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The cluster that a client stays with. It guards against reused addresses, not against nodes that
 * lie. Confined to the client's thread.
 */
public final class ClusterPin {
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");
    private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final int MAX_WARNINGS = 64;

    private final String expected;
    private final Consumer<String> log;
    private final Set<String> warnings = new HashSet<>();
    private @Nullable ClusterIdentity pinned;

    /** Never shrinks, because a restored cluster starts with one member and then grows again. */
    private int mostMembers;

    /**
     * Creates a pin that is not set yet.
     *
     * @param expected the name or id that the cluster must have, or empty for any
     * @param log receives warnings
     */
    public ClusterPin(String expected, Consumer<String> log) {
        this.expected = expected;
        this.log = log;
    }

    /**
     * Returns the text without surrounding whitespace, and an id in lower case.
     *
     * @throws IllegalArgumentException unless it is empty, a cluster name or a cluster id
     */
    public static String parse(String text) {
        String stripped = text.strip();
        String lowerCase = stripped.toLowerCase(Locale.ROOT);
        if (ID.matcher(lowerCase).matches()) {
            return lowerCase;
        }
        if (!stripped.isEmpty() && !NAME.matcher(stripped).matches()) {
            throw new IllegalArgumentException(
                    "\"%s\" is neither a cluster name nor a cluster id: use \"cluster\" from the nodes' configuration, or \"clusterId\" from \"raft-lock status --json\""
                            .formatted(text));
        }
        return stripped;
    }

    /** Stays with this cluster from now on. */
    public void set(ClusterIdentity cluster) {
        pinned = cluster;
        recordMembers(cluster.disks().size());
    }

    /** Records how many members the cluster has now. */
    public void recordMembers(int count) {
        mostMembers = Math.max(mostMembers, count);
    }

    boolean isSet() {
        return pinned != null;
    }

    public boolean isSetTo(ClusterIdentity cluster) {
        return pinned != null && pinned.id().equals(cluster.id());
    }

    int mostMembers() {
        return mostMembers;
    }

    boolean expectsId() {
        return ID.matcher(expected).matches();
    }

    /**
     * Returns why the node at the address must not be used, if so. Warns once about a foreign node.
     */
    public Optional<String> check(String address, ClusterIdentity cluster) {
        Optional<String> mismatch = mismatch(cluster);
        // Errors list the reasons of all nodes, and give their own remedy.
        String remedy =
                contradictsExpectation(cluster)
                        ? ": correct the endpoints or the expected cluster"
                        : "";
        mismatch.ifPresent(
                reason ->
                        warnOnce(
                                "ignoring %s, which %s%s"
                                        .formatted(locate(address, cluster), reason, remedy)));
        // A member that has not learned its cluster's id yet cannot show that it is the expected
        // one.
        // An in-memory node has no name either, and stands in for any cluster.
        boolean lacksId = expectsId() && cluster.id().isEmpty() && !cluster.name().isEmpty();
        return mismatch.isPresent() || (cluster.isMember() && !lacksId)
                ? mismatch
                : Optional.of("is starting, or has not joined a cluster");
    }

    /** Describes the difference, if the cluster is known to be a foreign one. */
    public Optional<String> mismatch(ClusterIdentity cluster) {
        if (contradictsExpectation(cluster)) {
            return Optional.of(
                    "belongs to cluster %s, not to the expected \"%s\""
                            .formatted(describe(cluster), expected));
        }
        if (pinned != null
                && (differ(pinned.id(), cluster.id()) || differ(pinned.name(), cluster.name()))) {
            return Optional.of(
                    "belongs to cluster %s, not to %s%s"
                            .formatted(
                                    describe(cluster),
                                    describe(pinned),
                                    expectsId()
                                            ? "; if it has replaced that one, update the expected id and restart"
                                            : ""));
        }
        return Optional.empty();
    }

    private boolean contradictsExpectation(ClusterIdentity cluster) {
        // An id selects only the first cluster, because a restore changes it.
        return expectsId()
                ? pinned == null
                        && differ(expected, cluster.id())
                        && !expected.equalsIgnoreCase(cluster.name())
                : differ(expected, cluster.name());
    }

    /**
     * Whether the cluster has another id, but could be the pinned one after a restore or bootstrap.
     */
    boolean mayBeReplacedBy(ClusterIdentity cluster) {
        return pinned != null
                && differ(pinned.id(), cluster.id())
                && !differ(pinned.name(), cluster.name())
                && !contradictsExpectation(cluster)
                && !pinned.predecessors().contains(cluster.id());
    }

    /** Whether the cluster says that it was restored or recovered from the pinned one. */
    boolean isNamedAsPredecessorBy(ClusterIdentity cluster) {
        List<String> predecessors = cluster.predecessors();
        return pinned != null
                && mayBeReplacedBy(cluster)
                && (predecessors.contains(pinned.id())
                        || !Collections.disjoint(predecessors, pinned.disks()));
    }

    /** Whether the cluster was restored from the pinned one, or from the same data as that one. */
    boolean isPredecessorOf(ClusterIdentity cluster) {
        return isNamedAsPredecessorBy(cluster)
                || (pinned != null
                        && !Collections.disjoint(cluster.predecessors(), pinned.predecessors()));
    }

    /** Moves to the cluster that has replaced the pinned one. */
    void follow(ClusterIdentity successor) {
        log.accept(
                "following cluster %s, which has replaced %s%s"
                        .formatted(
                                describe(successor),
                                describe(Objects.requireNonNull(pinned)),
                                isPredecessorOf(successor)
                                        ? " through a restore or recovery"
                                        : " at its addresses; if it was bootstrapped again, its fencing tokens have started over"));
        set(successor);
    }

    void warnOnce(String warning) {
        if (warnings.size() == MAX_WARNINGS) {
            warnings.clear();
        }
        if (warnings.add(warning)) {
            log.accept(warning);
        }
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    static String describe(ClusterIdentity cluster) {
        String name = cluster.name().isEmpty() ? "" : "\"" + cluster.name() + "\" ";
        return (name + cluster.id()).strip().replaceAll("\\p{Cc}", "?");
    }

    /**
     * Adds the node's own address, if it was reached through another, such as a load balancer's.
     */
    static String locate(String address, ClusterIdentity cluster) {
        return cluster.address().isEmpty() || cluster.address().equals(address)
                ? address
                : "%s (%s)".formatted(address, cluster.address().replaceAll("\\p{Cc}", "?"));
    }
}
