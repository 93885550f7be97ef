package io.raftlock.cli;

import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses which node to try next in a search for the leader, and when. If a node redirects to an
 * unreachable address, as one that is too old to relay does, the configured addresses are tried in
 * quick succession, because one of them may be a load balancer that eventually picks the leader.
 * For use by one thread.
 */
final class LeaderSearch {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration SHORT_PAUSE = Duration.ofMillis(20);
    private static final int MAX_SHORT_PAUSES = 100;

    /**
     * Allows for a load balancer that only some of the time leads to a node of the right cluster
     * with an acceptable certificate.
     */
    static final int MAX_WRONG_NODES_IN_A_ROW = 10;

    /** The backoff for a failed address, as a multiple of the time that the attempt took. */
    private static final int BACKOFF_FACTOR = 3;

    private final List<HostPort> nodes;
    private final Deque<HostPort> candidates = new ArrayDeque<>();
    private final Map<HostPort, String> failureReasons = new LinkedHashMap<>();
    private final Map<HostPort, Kind> failureKinds = new HashMap<>();
    private final Set<HostPort> busyNodes = new HashSet<>();

    /** The addresses that did not answer, with the time at which to try each again. */
    private final Map<HostPort, Long> retryAtNanos = new HashMap<>();

    /**
     * The leader's address from the latest redirect, if that address is not in {@link #nodes};
     * otherwise null.
     */
    private @Nullable HostPort unlistedLeader;

    private int shortPauseCount;
    private int wrongNodesInARow;

    /**
     * Creates a search.
     *
     * @param firstNode the node to try first, or null for the first in the list
     */
    LeaderSearch(List<HostPort> nodes, @Nullable HostPort firstNode) {
        this.nodes = nodes;
        if (firstNode != null) {
            candidates.add(firstNode);
        }
    }

    HostPort next() {
        if (candidates.isEmpty()) {
            candidates.addAll(nodes);
        }
        return candidates.remove();
    }

    /**
     * Records that the node is not the leader.
     *
     * @param leaderAddress the redirect target, or empty if the node knows no leader
     */
    void recordNotLeader(HostPort node, String leaderAddress) {
        recordNotServed(node, leaderAddress.isEmpty() ? "knows of no leader" : "is not the leader");
        if (leaderAddress.isEmpty()) {
            return;
        }
        HostPort leader = HostPort.parse(leaderAddress);
        unlistedLeader = nodes.contains(leader) ? null : leader;
        Long leaderRetryAtNanos = retryAtNanos.get(leader);
        if (leaderRetryAtNanos == null || System.nanoTime() - leaderRetryAtNanos >= 0) {
            candidates.addFirst(leader);
        }
    }

    /** Records that the node responded but did not serve the request. */
    void recordNotServed(HostPort node, String reason) {
        failureReasons.put(node, reason);
        failureKinds.remove(node);
        busyNodes.remove(node);
        retryAtNanos.remove(node);
        wrongNodesInARow = 0;
        unlistedLeader = null;
    }

    void recordBusy(HostPort node, String reason) {
        recordNotServed(node, "is busy (" + reason + ")");
        busyNodes.add(node);
    }

    /** Records that the node did not respond to a request sent at {@code sentNanos}. */
    void recordNoResponse(HostPort node, NoAnswerException failure, long sentNanos) {
        if (failure.kind() == Kind.NOT_A_MEMBER) {
            recordNotServed(node, failure.reason());
            return;
        }
        if (failure.kind() == Kind.BUSY) {
            recordBusy(node, failure.reason());
            return;
        }
        failureReasons.put(node, failure.reason());
        failureKinds.put(node, failure.kind());
        busyNodes.remove(node);
        boolean isWrongNode =
                failure.kind() == Kind.WRONG_CLUSTER || failure.kind().isRejectedCertificate();
        wrongNodesInARow = isWrongNode ? wrongNodesInARow + 1 : 0;
        long nowNanos = System.nanoTime();
        retryAtNanos.put(
                node,
                nowNanos + Math.max(PAUSE.toNanos(), BACKOFF_FACTOR * (nowNanos - sentNanos)));
    }

    /**
     * Returns a node that requires TLS, if all configured nodes were tried and none has answered.
     */
    Optional<HostPort> nodeRequiringTls() {
        return retryAtNanos.keySet().containsAll(nodes)
                ? nodes.stream()
                        .filter(node -> failureKinds.get(node) == Kind.TLS_REQUIRED)
                        .findFirst()
                : Optional.empty();
    }

    /**
     * Returns how long to wait before the next attempt. After a redirect to an address that is not
     * configured, or if all certificates were rejected, the pause is short, up to {@link
     * #MAX_SHORT_PAUSES} times per search.
     */
    Duration nextPause() {
        boolean hasRejectedAll =
                nodes.stream()
                        .map(failureKinds::get)
                        .allMatch(kind -> kind != null && kind.isRejectedCertificate());
        if ((unlistedLeader != null || hasRejectedAll) && shortPauseCount < MAX_SHORT_PAUSES) {
            shortPauseCount++;
            return SHORT_PAUSE;
        }
        return PAUSE;
    }

    /** Whether every address keeps leading to a wrong node, so that waiting will not help. */
    boolean isHopeless() {
        return wrongNodesInARow >= Math.max(nodes.size(), MAX_WRONG_NODES_IN_A_ROW);
    }

    /** Explains why the leader was not found. */
    String failureMessage() {
        return failureReasons.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", ", diagnosis(), ""));
    }

    private String diagnosis() {
        if (failureKinds.containsValue(Kind.TOO_OLD)) {
            return "a node is too old for this command, so upgrade all nodes first: ";
        }
        if (unlistedLeader != null && retryAtNanos.containsKey(unlistedLeader)) {
            return ("the leader at %s is unreachable and no node relays to it, so make that address"
                            + " reachable, or check that all nodes run 0.5.0 or later, use the same"
                            + " TLS mode and reach the leader: ")
                    .formatted(unlistedLeader);
        }
        if (failureKinds.containsValue(Kind.WRONG_CLUSTER)) {
            return "no leader of the right cluster answers, so check the addresses and --cluster: ";
        }
        if (!busyNodes.isEmpty()) {
            return "the cluster is busy, so try again later: ";
        }
        return retryAtNanos.keySet().containsAll(failureReasons.keySet())
                ? RejectedCertificates.diagnosis(failureKinds.values())
                        .orElse(
                                "no node answers, so start them or correct the addresses or TLS options: ")
                : "there is no leader, so check that a majority of the members is running: ";
    }
}
