package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.GroupSettings;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.DataDirectory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which nodes of a cluster still run, as seen from the machine of one that does not.
 *
 * @param running those that answer as members of a cluster, as "id at address"
 * @param silent those that do not answer, with the reason; they may run behind a broken network
 */
public record Census(List<String> running, List<String> silent) {

    /** Asks the configured members, and those that the data directory knows. Changes nothing. */
    public static Census take(GroupSettings settings) throws NodeStartException {
        Map<String, Endpoint> nodes = new TreeMap<>();
        for (Member member : settings.members()) {
            add(nodes, member.id(), member.raftAddress());
        }
        for (MemberRecord member : saved(settings).members()) {
            add(nodes, member.id(), member.raftAddress());
        }
        // Without an id, so that nobody takes this for a member that has lost its disk.
        String stranger = new Introduction(settings.cluster(), "", false, nothing()).text();
        Map<String, Answer> answers;
        try (Inquiry inquiry = new Inquiry(settings, settings.self().peer().getEndpoint())) {
            answers = new TreeMap<>(inquiry.ask(nodes, stranger));
        }
        List<String> running = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        answers.forEach(
                (node, answer) -> {
                    Introduction found = answer.introduction();
                    if (found != null && found.enrollment().isMember()) {
                        running.add(node);
                    } else if (found == null && !node.startsWith(settings.nodeId() + " ")) {
                        silent.add("%s (%s)".formatted(node, answer.failure()));
                    }
                });
        return new Census(running, silent);
    }

    private static void add(Map<String, Endpoint> nodes, String id, String address) {
        nodes.put(id + " at " + address, Peers.endpoint(address));
    }

    private static Enrollment saved(GroupSettings settings) throws NodeStartException {
        return DataDirectory.membership(
                        settings.storage().directory(),
                        settings.cluster(),
                        settings.nodeId(),
                        Enrollment::parse)
                .orElseGet(Census::nothing);
    }

    private static Enrollment nothing() {
        return new Enrollment(State.EMPTY, "", "", List.of());
    }
}
