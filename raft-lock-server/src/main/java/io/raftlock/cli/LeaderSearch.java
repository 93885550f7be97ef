package io.raftlock.cli;

import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides where and when to ask next for the leader. If its own address is unreachable, the given
 * addresses are asked in quick succession, as one may be a load balancer's. For use by one thread.
 */
final class LeaderSearch {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration SHORT_PAUSE = Duration.ofMillis(20);
    private static final int MAX_SHORT_PAUSES = 100;
    private static final String BUSY = "is busy";

    /** An address is avoided this many times as long as it took to fail. */
    private static final int AVOIDANCE = 3;

    private final List<HostPort> nodes;
    private final Deque<HostPort> next = new ArrayDeque<>();
    private final Map<HostPort, String> obstacles = new LinkedHashMap<>();

    /** The addresses that did not answer, with the time at which to try each again. */
    private final Map<HostPort, Long> retryNanos = new HashMap<>();

    /** The leader that was named last, if it is not among the given nodes. */
    private @Nullable HostPort named;

    private int shortPauses;

    /**
     * @param first where to begin, or null for the first of the nodes
     */
    LeaderSearch(List<HostPort> nodes, @Nullable HostPort first) {
        this.nodes = nodes;
        if (first != null) {
            next.add(first);
        }
    }

    HostPort next() {
        if (next.isEmpty()) {
            next.addAll(nodes);
        }
        return next.remove();
    }

    /**
     * The node does not lead.
     *
     * @param leaderAddress empty if it knows no leader
     */
    void notLeader(HostPort node, String leaderAddress) {
        notServed(node, leaderAddress.isEmpty() ? "knows of no leader" : "is not the leader");
        if (leaderAddress.isEmpty()) {
            return;
        }
        HostPort leader = HostPort.parse(leaderAddress);
        named = nodes.contains(leader) ? null : leader;
        Long retry = retryNanos.get(leader);
        if (retry == null || System.nanoTime() - retry >= 0) {
            next.addFirst(leader);
        }
    }

    /** The node answers, but does not serve the request. */
    void notServed(HostPort node, String why) {
        obstacles.put(node, why);
        retryNanos.remove(node);
        named = null;
    }

    void busy(HostPort node, String why) {
        notServed(node, BUSY + " (" + why + ")");
    }

    /** The node has not answered a request that was sent at that time. */
    void failed(HostPort node, String why, long sentNanos) {
        obstacles.put(node, why);
        long now = System.nanoTime();
        retryNanos.put(node, now + Math.max(PAUSE.toNanos(), AVOIDANCE * (now - sentNanos)));
    }

    /** Returns a node that requires TLS, if all were asked and none has answered. */
    Optional<HostPort> requiringTls() {
        return retryNanos.keySet().containsAll(nodes)
                ? nodes.stream()
                        .filter(node -> TlsRequired.REASON.equals(obstacles.get(node)))
                        .findFirst()
                : Optional.empty();
    }

    Duration nextPause() {
        if (named != null && shortPauses < MAX_SHORT_PAUSES) {
            shortPauses++;
            return SHORT_PAUSE;
        }
        return PAUSE;
    }

    /** Explains why the leader was not found. */
    String failure() {
        return obstacles.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", ", problem(), ""));
    }

    private String problem() {
        if (obstacles.containsValue(NodeCalls.TOO_OLD)) {
            return "a node is too old for this command, so upgrade all nodes first: ";
        }
        if (named != null && retryNanos.containsKey(named)) {
            return ("the leader at %s is unreachable, so make that address reachable or, behind"
                            + " a load balancer, turn off session affinity: ")
                    .formatted(named);
        }
        if (obstacles.values().stream().anyMatch(why -> why.startsWith(BUSY))) {
            return "the cluster is busy, so try again later: ";
        }
        return retryNanos.keySet().containsAll(obstacles.keySet())
                ? "no node answers, so start them or correct the addresses or TLS options: "
                : "there is no leader, so check that a majority of the members is running: ";
    }
}
