package io.raftlock.cli;

import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Explains why a command has not reached the leader. For use on the loop.
 *
 * @param nodes the addresses that the command was given
 * @param timeout the value of {@code --timeout}, if it is set
 */
record SearchFailure(
        List<HostPort> nodes,
        CommandTransport transport,
        Endpoints endpoints,
        @Nullable Duration timeout) {

    /** Returns the failure if waiting will not help. */
    Optional<CommandException> ifHopeless() {
        for (HostPort node : nodes) {
            NoAnswerException failure = transport.failureAt(node).orElse(null);
            if (failure != null
                    && failure.kind() == Kind.INCOMPATIBLE
                    && nodes.stream().allMatch(each -> transport.failureAt(each).isPresent())) {
                return Optional.of(new CommandException(node + " " + failure.reason()));
            }
        }
        return transport.wrongNodesInARow()
                        >= Math.max(nodes.size(), LeaderCalls.MAX_WRONG_NODES_IN_A_ROW)
                ? Optional.of(explain())
                : Optional.empty();
    }

    CommandException explain() {
        List<Kind> kinds =
                endpoints.isBusy()
                        ? List.of(Kind.BUSY)
                        : nodes.stream()
                                .flatMap(node -> transport.failureAt(node).stream())
                                .map(NoAnswerException::kind)
                                .toList();
        String diagnosis =
                transport.unrelayedLeader.isEmpty()
                        ? diagnosis(kinds, nodes.stream().anyMatch(transport::hasAnswered))
                        : "the leader at %s is unreachable and no node relays to it, so make that address reachable, or check that all nodes use the same TLS mode and reach the leader"
                                .formatted(transport.unrelayedLeader);
        String limit =
                timeout == null
                        ? ""
                        : ", or allow more than " + timeout.toMillis() + " ms (--timeout)";
        return new CommandException(
                ExitCode.NO_LEADER, diagnosis + limit + ": " + endpoints.failures());
    }

    /** Names the likeliest cause and its remedy, given the failures of the nodes. */
    static String diagnosis(List<Kind> failures, boolean doesAnyAnswer) {
        if (failures.contains(Kind.BUSY)) {
            return "the cluster is busy, so try again later";
        }
        if (doesAnyAnswer) {
            return "there is no leader, so check that a majority of the members is running";
        }
        if (failures.contains(Kind.WRONG_CLUSTER)) {
            return "no node of the right cluster answers, so start them or check the addresses and --cluster";
        }
        if (failures.contains(Kind.UNTRUSTED)) {
            return "a node's certificate is not trusted, so check --ca and the certificate";
        }
        return failures.contains(Kind.WRONG_HOST)
                ? "a node's certificate is for another host, so connect to that host or name it with --server-name"
                : "no node answers, so start them or correct the addresses or TLS options";
    }
}
