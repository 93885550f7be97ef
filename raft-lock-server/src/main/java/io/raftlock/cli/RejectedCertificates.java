package io.raftlock.cli;

import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.protocol.Request;
import io.raftlock.server.config.HostPort;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Reports that a command has rejected the nodes' certificates. Waiting does not help. */
final class RejectedCertificates {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private RejectedCertificates() {}

    /** Returns the start of an error message, if any of these failures is a rejection. */
    static Optional<String> diagnosis(Collection<Kind> failures) {
        if (failures.contains(Kind.UNTRUSTED)) {
            return Optional.of(
                    "a node's certificate is not trusted, so check --ca and the certificate: ");
        }
        return failures.contains(Kind.WRONG_HOST)
                ? Optional.of(
                        "a node's certificate is for another host, so connect to that host or name"
                                + " it with --server-name: ")
                : Optional.empty();
    }

    /** Returns an error message if the certificate of every node was rejected. */
    static Optional<String> explain(List<NodeAnswer> answers) {
        List<NodeAnswer.Down> rejected =
                answers.stream()
                        .filter(NodeAnswer.Down.class::isInstance)
                        .map(NodeAnswer.Down.class::cast)
                        .filter(node -> node.kind().isRejectedCertificate())
                        .toList();
        if (rejected.size() < answers.size()) {
            return Optional.empty();
        }
        String reasons =
                rejected.stream()
                        .map(node -> node.endpoint().address() + " " + node.why())
                        .collect(Collectors.joining(", "));
        return diagnosis(rejected.stream().map(NodeAnswer.Down::kind).toList())
                .map(diagnosis -> diagnosis + reasons);
    }

    /**
     * Connects to the nodes, and returns at the first outcome other than a rejection.
     *
     * @throws CommandException with this exit code if there are only rejections
     */
    static void check(NodeCalls calls, List<HostPort> nodes, int exitCode) {
        List<NodeAnswer> rejections = List.of();
        for (int tried = 0; tried < LeaderSearch.MAX_WRONG_NODES_IN_A_ROW; tried += nodes.size()) {
            rejections = rejectionsOfAll(calls, nodes);
            if (rejections.isEmpty()) {
                return;
            }
        }
        throw new CommandException(exitCode, explain(rejections).orElseThrow());
    }

    /** Returns a rejection for each node, or an empty list as soon as one has another outcome. */
    private static List<NodeAnswer> rejectionsOfAll(NodeCalls calls, List<HostPort> nodes) {
        CompletableFuture<List<NodeAnswer>> result = new CompletableFuture<>();
        List<NodeAnswer> rejections = new CopyOnWriteArrayList<>();
        for (HostPort node : nodes) {
            calls.query(node, new Request.DescribeNode(), TIMEOUT)
                    .whenComplete(
                            (answer, failure) -> {
                                if (failure == null
                                        || !NoAnswerException.of(failure)
                                                .kind()
                                                .isRejectedCertificate()) {
                                    result.complete(List.of());
                                    return;
                                }
                                rejections.add(
                                        NodeAnswer.Down.of(
                                                new Endpoint(node), NoAnswerException.of(failure)));
                                if (rejections.size() == nodes.size()) {
                                    result.complete(rejections);
                                }
                            });
        }
        return result.join();
    }
}
