package io.raftlock.server.api;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.ClusterJson;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.ClusterHealth;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The endpoints that a node serves locally, even without a leader. Like the node's status and
 * metrics, they need no authentication.
 */
final class NodeEndpoints {
    static final String HEALTH = "/health";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final NodeConfig config;
    private final ApiNode node;
    private final Executor loop;

    NodeEndpoints(NodeConfig config, ApiNode node, Executor loop) {
        this.config = config;
        this.node = node;
        this.loop = loop;
    }

    List<Endpoint> all() {
        return List.of(
                Endpoint.get(HEALTH, call -> health()),
                Endpoint.get(
                        "/v1/cluster", call -> node.cluster().thenApplyAsync(this::cluster, loop)),
                Endpoint.get("/v1/activity", this::activity, "after"));
    }

    /**
     * Reports health without details, because this endpoint is exempt from the cross-site checks.
     */
    private CompletableFuture<ObjectNode> health() {
        Leadership leadership = node.gateway().leadership();
        if (!leadership.isServing(config.nodeId())) {
            throw ApiError.unhealthy(
                    "this node %s: use another node".formatted(leadership.problem()));
        }
        boolean canGrant = ClusterHealth.canGrant(node.progress());
        return CompletableFuture.completedFuture(
                Replies.object().put("healthy", true).put("canGrant", canGrant));
    }

    private ObjectNode cluster(Response.ClusterView view) {
        Leadership leadership = node.gateway().leadership();
        ClusterHealth health = new ClusterHealth(view.members(), node.progress());
        ObjectNode json =
                Replies.object()
                        .put("name", config.cluster())
                        .put("clusterId", view.clusterId().isEmpty() ? null : view.clusterId())
                        .put("node", config.nodeId())
                        .put("role", leadership.role())
                        .put("term", leadership.term())
                        .put(
                                "leader",
                                leadership.leaderId().isEmpty() ? null : leadership.leaderId())
                        .put("hasAdminSecret", config.adminSecret().isPresent())
                        .put("canGrant", health.unavailability().isEmpty())
                        .put("failureTolerance", health.failureTolerance())
                        .put("configuredFailureTolerance", health.configuredFailureTolerance());
        health.warnings().forEach(json.putArray("warnings")::add);
        return json.set("members", ClusterJson.memberViews(view.members()));
    }

    private CompletableFuture<ObjectNode> activity(Call call) {
        long afterMillis = call.fields().number("after", 0, Long.MAX_VALUE, 0);
        ObjectNode json = JSON.valueToTree(node.activity(afterMillis));
        json.set(
                "oldest",
                node.lockAges()
                        .map(
                                ages ->
                                        Replies.object()
                                                .put("holdMillis", ages.holdMillis())
                                                .put("waitMillis", ages.waitMillis()))
                        .orElse(null));
        return CompletableFuture.completedFuture(json);
    }
}
