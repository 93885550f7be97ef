package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Response.NodeStatus;

import java.util.Map;

/** Renders a report as JSON, for programs. */
final class StatusJson {

    private StatusJson() {}

    static ObjectNode render(StatusReport report, Map<String, String> exposures) {
        ObjectNode root = JsonText.object();
        LoggedMembers membership = report.membership();
        root.put("leader", report.leader().map(Leader::id).orElse(null));
        for (Answer answer : report.answers()) {
            ObjectNode node = root.withArray("nodes").addObject();
            write(answer, node);
            if (exposures.containsKey(answer.name())) {
                node.put("insecure", exposures.get(answer.name()));
            }
            membership.includes(answer).ifPresent(isMember -> node.put("member", isMember));
            membership.stateOf(answer).ifPresent(state -> node.put("state", state.name()));
        }
        membership.ofLeader().forEach(root.putArray("members")::add);
        report.differences().forEach(root.putArray("differences")::add);
        return root;
    }

    private static void write(Answer answer, ObjectNode node) {
        node.put("address", answer.endpoint().address().toString());
        if (answer instanceof Answer.Down down) {
            node.put("reachable", false);
            node.put("id", answer.endpoint().name());
            node.put("problem", down.why());
            return;
        }
        NodeStatus status = ((Answer.Up) answer).status();
        node.put("reachable", true);
        node.put("id", status.nodeId());
        node.put("role", status.role());
        node.put("term", status.term());
        node.put("leader", status.leaderId());
        node.put("appliedIndex", status.appliedIndex());
        node.put("digest", status.digest());
        node.put("sessions", status.sessions());
        node.put("holds", status.holds());
        node.put("waiters", status.waiters());
    }
}
