package io.raftlock.harness.cluster;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * What the nodes of a cluster answered when they were asked for their status.
 *
 * @param asked how many nodes were asked
 * @param nodes those that answered
 */
public record ClusterStatus(int asked, List<NodeStatus> nodes) {
    private static final Duration BOUND = Duration.ofSeconds(2);
    private static final Executor THREADS =
            Executors.newCachedThreadPool(new DefaultThreadFactory("cluster-status", true));

    public ClusterStatus {
        nodes = List.copyOf(nodes);
    }

    /**
     * Asks all nodes at once, as the log moves on while a node computes the digest of a large
     * state.
     *
     * @param endpoints host:port of each
     */
    public static ClusterStatus of(List<String> endpoints) {
        return of(endpoints, BOUND, null);
    }

    /**
     * As {@link #of(List)}, with a timeout and TLS of the caller's choice.
     *
     * @param tls null for nodes without it
     */
    public static ClusterStatus of(
            List<String> endpoints, Duration timeout, @Nullable TlsClient tls) {
        List<CompletableFuture<Optional<NodeStatus>>> responses =
                endpoints.stream()
                        .map(
                                each ->
                                        CompletableFuture.supplyAsync(
                                                () -> ofNode(each, timeout, tls), THREADS))
                        .toList();
        return new ClusterStatus(
                endpoints.size(),
                responses.stream().flatMap(each -> each.join().stream()).toList());
    }

    /** Asks one node; empty if it does not answer. */
    public static Optional<NodeStatus> ofNode(String endpoint) {
        return ofNode(endpoint, BOUND, null);
    }

    private static Optional<NodeStatus> ofNode(
            String endpoint, Duration timeout, @Nullable TlsClient tls) {
        try (NodeConnection connection =
                NodeConnection.open(endpoint, timeout, NodeConnection.HELLO, tls)) {
            return connection.call(new Request.Status()) instanceof NodeStatus status
                    ? Optional.of(status)
                    : Optional.empty();
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }

    /** Returns the leader; of two, that of the higher term: the other has yet to step down. */
    public Optional<NodeStatus> leader() {
        return nodes.stream()
                .filter(status -> status.role().equals("LEADER"))
                .max(Comparator.comparingLong(NodeStatus::term));
    }

    /** Whether all that were asked know the same leader. */
    public boolean hasOneLeader() {
        return isComplete()
                && nodes.stream().map(NodeStatus::leaderId).distinct().count() == 1
                && !nodes.get(0).leaderId().isEmpty();
    }

    /** Whether all that were asked have the same state at the same applied index. */
    public boolean isInSync() {
        return isComplete()
                && nodes.stream()
                                .map(status -> status.appliedIndex() + " " + status.digest())
                                .distinct()
                                .count()
                        == 1;
    }

    boolean isComplete() {
        return nodes.size() == asked;
    }
}
