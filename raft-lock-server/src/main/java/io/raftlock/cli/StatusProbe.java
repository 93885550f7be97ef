package io.raftlock.cli;

import io.raftlock.connection.FailureText;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.Members;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeInfo;
import io.raftlock.protocol.Response.NodeStatus;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks the nodes of a cluster for their status, all at once. */
final class StatusProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeCalls calls;
    private boolean hasAsked;

    /**
     * @param calls closed with this
     */
    StatusProbe(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * Asks the nodes, and then the members that they name and that were not asked yet: the caller
     * may know the members of some time ago. Takes two seconds for each round at most.
     *
     * @throws CommandException if none answers, and one of them requires TLS
     */
    StatusReport ask(List<Endpoint> endpoints) {
        StatusReport report = askFirst(endpoints);
        if (report.up().isEmpty()) {
            for (Answer node : report.answers()) {
                if (node instanceof Answer.Down down && down.why().equals(TlsRequired.REASON)) {
                    throw TlsRequired.at(down.endpoint().address());
                }
            }
        }
        List<Endpoint> unasked = report.unasked();
        while (!unasked.isEmpty()) {
            report = report.with(askAll(unasked));
            unasked = report.unasked();
        }
        return report.withoutFormerMembers();
    }

    /**
     * On a busy machine, loading this program's own network and TLS code can take all the time of
     * the first round. That must not pass for a cluster that is down.
     */
    private StatusReport askFirst(List<Endpoint> endpoints) {
        StatusReport report = new StatusReport(askAll(endpoints));
        boolean isInDoubt =
                !hasAsked
                        && report.up().isEmpty()
                        && report.answers().stream().anyMatch(StatusProbe::hasTimedOut);
        hasAsked = true;
        return isInDoubt ? new StatusReport(askAll(endpoints)) : report;
    }

    /** Returns, by their ids, what the nodes that are open to strangers say about it. */
    Map<String, String> exposures(StatusReport report) {
        Map<String, String> exposures = new LinkedHashMap<>();
        for (Answer node : report.answers()) {
            if (node instanceof Answer.Up) {
                askForMore(node.endpoint(), new Request.DescribeExposure(), Response.Exposure.class)
                        .join()
                        .filter(exposure -> !exposure.text().isEmpty())
                        .ifPresent(exposure -> exposures.put(node.name(), exposure.text()));
            }
        }
        return exposures;
    }

    NodeCalls calls() {
        return calls;
    }

    private static boolean hasTimedOut(Answer node) {
        return node instanceof Answer.Down down && down.why().equals(NodeCalls.timedOut(TIMEOUT));
    }

    private List<Answer> askAll(List<Endpoint> endpoints) {
        List<CompletableFuture<Answer>> asked = endpoints.stream().map(this::ask).toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<Answer> ask(Endpoint endpoint) {
        CompletableFuture<Response> status = send(endpoint, new Request.Status());
        CompletableFuture<Optional<Members>> members =
                askForMore(endpoint, new Request.Members(), Members.class);
        CompletableFuture<Optional<Membership>> membership =
                askForMore(endpoint, new Request.DescribeMembership(), Membership.class);
        CompletableFuture<Optional<ClusterView>> view =
                askForMore(endpoint, new Request.DescribeCluster(), ClusterView.class);
        // Afterwards, so that their TLS handshakes do not use up the time of the others.
        CompletableFuture<Optional<NodeInfo>> info =
                status.thenCompose(
                        answer -> askForMore(endpoint, new Request.DescribeNode(), NodeInfo.class));
        CompletableFuture<Optional<Response.Progress>> progress =
                status.thenCompose(
                        answer ->
                                askForMore(
                                        endpoint,
                                        new Request.DescribeProgress(),
                                        Response.Progress.class));
        return CompletableFuture.allOf(status, members, membership, view, info, progress)
                .<Answer>thenApply(
                        all ->
                                status.join() instanceof NodeStatus node
                                        ? new Answer.Up(
                                                endpoint,
                                                node,
                                                members.join(),
                                                membership.join(),
                                                view.join(),
                                                info.join(),
                                                progress.join())
                                        : new Answer.Down(endpoint, FailureText.of(status.join())))
                .exceptionally(
                        failure -> new Answer.Down(endpoint, NoAnswerException.why(failure)));
    }

    /** Asks for what nodes of older versions do not tell, which is not a failure. */
    private <T extends Response> CompletableFuture<Optional<T>> askForMore(
            Endpoint endpoint, Request request, Class<T> expected) {
        return send(endpoint, request)
                .handle(
                        (answer, failure) ->
                                expected.isInstance(answer)
                                        ? Optional.of(expected.cast(answer))
                                        : Optional.empty());
    }

    private CompletableFuture<Response> send(Endpoint endpoint, Request request) {
        return calls.send(endpoint.address(), request, TIMEOUT);
    }

    @Override
    public void close() {
        calls.close();
    }
}
