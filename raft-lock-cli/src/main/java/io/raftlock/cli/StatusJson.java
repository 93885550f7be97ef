package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.metrics.ClusterHealth;

import java.util.List;
import java.util.Map;

/** Renders a status report as JSON. */
final class StatusJson {

    private StatusJson() {}

    static ObjectNode render(StatusReport report, Map<String, String> securityWarnings) {
        ObjectNode root = JsonText.object();
        RaftMembership membership = report.membership();
        root.put("leader", report.leader().map(Leader::id).orElse(null));
        for (NodeAnswer answer : report.answers()) {
            ObjectNode node = root.withArray("nodes").addObject();
            write(answer, node);
            if (securityWarnings.containsKey(answer.name())) {
                node.put("insecure", securityWarnings.get(answer.name()));
            }
            membership.includes(answer).ifPresent(isMember -> node.put("member", isMember));
            membership.stateOf(answer).ifPresent(state -> node.put("state", state.name()));
        }
        membership.addressesInLeaderLog().forEach(root.putArray("members")::add);
        report.replicaDifferences().forEach(root.putArray("differences")::add);
        report.split().ifPresent(split -> write(split, root));
        root.put("canGrant", report.canGrant().orElse(null));
        report.health().ifPresent(health -> write(health, root));
        report.pendingUpgrade().ifPresent(nodeInfo -> root.put("upgradePending", true));
        for (SafetyRule rule : report.safetyRulesOff()) {
            root.withArray("safetyRulesOff")
                    .addObject()
                    .put("rule", rule.name())
                    .put("description", rule.description());
        }
        return root;
    }

    private static void write(ClusterHealth health, ObjectNode root) {
        root.put("failureTolerance", health.failureTolerance());
        root.put("configuredFailureTolerance", health.configuredFailureTolerance());
        health.warnings().forEach(root.putArray("warnings")::add);
    }

    private static void write(ClusterSplit split, ObjectNode root) {
        root.withArray("differences").add(split.text());
        for (List<NodeAnswer.Up> nodes : split.clusters()) {
            ObjectNode cluster = root.withArray("clusters").addObject();
            cluster.put("id", nodes.get(0).clusterId());
            nodes.stream().map(NodeAnswer::name).forEach(cluster.putArray("nodes")::add);
        }
    }

    private static void write(NodeAnswer answer, ObjectNode node) {
        node.put("address", answer.endpoint().address().toString());
        if (answer instanceof NodeAnswer.Down down) {
            node.put("reachable", false);
            node.put("id", answer.endpoint().name());
            node.put("problem", down.why());
            return;
        }
        NodeAnswer.Up up = (NodeAnswer.Up) answer;
        NodeStatus status = up.status();
        node.put("reachable", true);
        node.put("id", status.nodeId());
        if (!up.clusterId().isEmpty()) {
            node.put("clusterId", up.clusterId());
        }
        node.put("role", status.role());
        node.put("term", status.term());
        node.put("leader", status.leaderId());
        node.put("appliedIndex", status.appliedIndex());
        node.put("digest", status.digest());
        node.put("sessions", status.sessions());
        node.put("holds", status.holds());
        node.put("waiters", status.waiters());
        up.info()
                .ifPresent(
                        info -> node.put("version", info.version()).put("format", info.format()));
        up.startTime().ifPresent(time -> node.put("started", time.toString()));
    }
}
