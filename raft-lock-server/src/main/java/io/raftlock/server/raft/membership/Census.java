package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.DamagedFileException;
import io.raftlock.server.raft.storage.DataDirectory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A survey of which nodes of a cluster are still running, taken from a machine whose own node is
 * supposed to be stopped.
 *
 * @param isSelfRunning whether this machine's node is in fact running. The lock on the data
 *     directory cannot show this, because a node that is waiting for a cluster has not taken that
 *     lock
 * @param running the nodes that respond as cluster members, each as "id at address"
 * @param unresponsive the nodes that accept a connection but do not identify themselves; they may
 *     be paused or use different certificates
 * @param silent the unreachable nodes, each with the reason; they may be running behind a network
 *     partition
 */
public record Census(
        boolean isSelfRunning,
        List<String> running,
        List<String> unresponsive,
        List<String> silent) {
    /**
     * The maximum number of times to query the nodes, as a busy or starting node can miss a query.
     */
    private static final int MAX_ROUNDS = 4;

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** Queries the configured members and those recorded in the data directory. Changes nothing. */
    public static Census take(GroupSettings settings) throws NodeStartException {
        List<MemberRecord> members = new ArrayList<>(settings.memberRecords());
        members.addAll(savedEnrollment(settings).members());
        return take(settings, members);
    }

    /** Queries only the given members. Changes nothing. */
    public static Census take(GroupSettings settings, List<MemberRecord> members)
            throws NodeStartException {
        Map<String, Endpoint> nodes = new TreeMap<>();
        for (MemberRecord member : members) {
            nodes.put(
                    member.id() + " at " + member.raftAddress(),
                    Peers.endpoint(member.raftAddress()));
        }
        // Omit the node id, so that peers do not mistake the caller for a member that has lost its
        // disk.
        String anonymousIntroduction =
                new Introduction(settings.cluster(), "", false, emptyEnrollment()).text();
        try (Inquiry inquiry = new Inquiry(settings, settings.self())) {
            Census census = of(inquiry.ask(nodes, anonymousIntroduction), nodes, settings.nodeId());
            for (int round = 1; round < MAX_ROUNDS && census.isInconclusive(); round++) {
                census = of(inquiry.ask(nodes, anonymousIntroduction), nodes, settings.nodeId());
            }
            return census;
        }
    }

    private boolean isInconclusive() {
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
            Introduction introduction = answer.introduction();
            if (introduction != null && introduction.enrollment().isMember()) {
                running.add(node);
            } else if (introduction != null) {
                isSelfRunning |= introduction.nodeId().equals(ownId);
            } else if (acceptsConnection(each.getValue())) {
                unresponsive.add(node);
            } else if (!node.startsWith(ownId + " ")) {
                silent.add("%s (%s)".formatted(node, answer.failure()));
            }
        }
        return new Census(isSelfRunning, running, unresponsive, silent);
    }

    private static boolean acceptsConnection(Endpoint address) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.getIp(), address.getPort()),
                    CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static Enrollment savedEnrollment(GroupSettings settings) throws NodeStartException {
        try {
            return DataDirectory.membership(
                            settings.storage().directory(),
                            settings.cluster(),
                            settings.nodeId(),
                            Enrollment::parse)
                    .orElseGet(Census::emptyEnrollment);
        } catch (DamagedFileException damage) {
            // A recovery then asks only the configured members.
            return emptyEnrollment();
        }
    }

    private static Enrollment emptyEnrollment() {
        return new Enrollment(State.EMPTY, "", "", List.of());
    }
}
