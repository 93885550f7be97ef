package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.DataDirectory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which nodes of a cluster still run, as seen from the machine of one that does not.
 *
 * @param isSelfRunning whether this machine's node answers; it has not locked its data directory
 *     while it waits for a cluster
 * @param running those that answer as members of a cluster, as "id at address"
 * @param unresponsive those that accept a connection but do not say who they are: they may be
 *     paused, or have other certificates
 * @param silent those that cannot be reached, with the reason; they may run behind a broken network
 */
public record Census(
        boolean isSelfRunning,
        List<String> running,
        List<String> unresponsive,
        List<String> silent) {
    /** A busy machine, or a node that is starting, can miss one. */
    private static final int ROUNDS = 4;

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** Asks the configured members, and those that the data directory knows. Changes nothing. */
    public static Census take(GroupSettings settings) throws NodeStartException {
        Map<String, Endpoint> nodes = new TreeMap<>();
        for (Member member : settings.members()) {
            add(nodes, member.id(), member.raftAddress());
        }
        for (MemberRecord member : saved(settings).members()) {
            add(nodes, member.id(), member.raftAddress());
        }
        return take(settings, nodes);
    }

    /** Asks only the given members. Changes nothing. */
    public static Census take(GroupSettings settings, List<MemberRecord> members)
            throws NodeStartException {
        Map<String, Endpoint> nodes = new TreeMap<>();
        members.forEach(member -> add(nodes, member.id(), member.raftAddress()));
        return take(settings, nodes);
    }

    private static Census take(GroupSettings settings, Map<String, Endpoint> nodes)
            throws NodeStartException {
        // Without an id, so that nobody takes this for a member that has lost its disk.
        String stranger = new Introduction(settings.cluster(), "", false, nothing()).text();
        try (Inquiry inquiry = new Inquiry(settings, settings.self().peer().getEndpoint())) {
            Census census = of(inquiry.ask(nodes, stranger), nodes, settings.nodeId());
            for (int round = 1; round < ROUNDS && census.isInDoubt(); round++) {
                census = of(inquiry.ask(nodes, stranger), nodes, settings.nodeId());
            }
            return census;
        }
    }

    private boolean isInDoubt() {
        return !isSelfRunning && running.isEmpty() && !unresponsive.isEmpty();
    }

    private static Census of(
            Map<String, Answer> answers, Map<String, Endpoint> nodes, String ownId) {
        boolean isSelfRunning = false;
        List<String> running = new ArrayList<>();
        List<String> unresponsive = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (Map.Entry<String, Endpoint> each : nodes.entrySet()) {
            String node = each.getKey();
            Answer answer = answers.getOrDefault(node, Answer.none("no answer"));
            Introduction found = answer.introduction();
            if (found != null && found.enrollment().isMember()) {
                running.add(node);
            } else if (found != null) {
                isSelfRunning |= found.nodeId().equals(ownId);
            } else if (accepts(each.getValue())) {
                unresponsive.add(node);
            } else if (!node.startsWith(ownId + " ")) {
                silent.add("%s (%s)".formatted(node, answer.failure()));
            }
        }
        return new Census(isSelfRunning, running, unresponsive, silent);
    }

    private static boolean accepts(Endpoint address) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.getIp(), address.getPort()),
                    CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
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
