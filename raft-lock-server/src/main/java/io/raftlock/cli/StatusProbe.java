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

/** Queries the status of a cluster's nodes in parallel. */
final class StatusProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeCalls calls;
    private boolean hasAsked;

    /** Creates a probe that takes ownership of {@code calls}. */
    StatusProbe(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * Queries the nodes, and then any other members that they report, because the caller's list may
     * be out of date. Each request times out after two seconds.
     *
     * @throws CommandException if no node responds, and one of them requires TLS
     */
    StatusReport ask(List<Endpoint> endpoints) {
        StatusReport report = askWithStartupRetry(endpoints);
        if (report.up().isEmpty()) {
            for (Answer node : report.answers()) {
                if (node instanceof Answer.Down down && down.why().equals(TlsRequired.REASON)) {
                    throw TlsRequired.at(down.endpoint().address());
                }
            }
        }
        List<Endpoint> unqueried = report.unqueried();
        while (!unqueried.isEmpty()) {
            report = report.with(askAll(unqueried));
            unqueried = report.unqueried();
        }
        return report.withoutFormerMembers();
    }

    /**
     * Queries the nodes, retrying once if the very first round times out. On a busy machine,
     * loading this program's network and TLS code can use up the timeout, which must not be
     * mistaken for an outage.
     */
    private StatusReport askWithStartupRetry(List<Endpoint> endpoints) {
        StatusReport report = new StatusReport(askAll(endpoints));
        boolean shouldRetry =
                !hasAsked
                        && report.up().isEmpty()
                        && report.answers().stream().anyMatch(StatusProbe::hasTimedOut);
        hasAsked = true;
        return shouldRetry ? new StatusReport(askAll(endpoints)) : report;
    }

    /** Returns the warnings of nodes that are open to untrusted access, by node id. */
    Map<String, String> exposures(StatusReport report) {
        Map<String, String> exposures = new LinkedHashMap<>();
        for (Answer node : report.answers()) {
            if (node instanceof Answer.Up) {
                askOptional(
                                node.endpoint(),
                                new Request.DescribeExposure(),
                                Response.Exposure.class)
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
        List<CompletableFuture<Answer>> pendingAnswers = endpoints.stream().map(this::ask).toList();
        return pendingAnswers.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<Answer> ask(Endpoint endpoint) {
        CompletableFuture<Response> status = send(endpoint, new Request.Status());
        CompletableFuture<Optional<Members>> members =
                askOptional(endpoint, new Request.Members(), Members.class);
        CompletableFuture<Optional<Membership>> membership =
                askOptional(endpoint, new Request.DescribeMembership(), Membership.class);
        CompletableFuture<Optional<ClusterView>> view =
                askOptional(endpoint, new Request.DescribeCluster(), ClusterView.class);
        // Send these after the status, so that their TLS handshakes do not make the other requests
        // time out.
        CompletableFuture<Optional<NodeInfo>> info =
                status.thenCompose(
                        answer ->
                                askOptional(endpoint, new Request.DescribeNode(), NodeInfo.class));
        CompletableFuture<Optional<Response.Progress>> progress =
                status.thenCompose(
                        answer ->
                                askOptional(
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

    /**
     * Sends a best-effort request. Older nodes may not support it, so a failure yields an empty
     * result.
     */
    private <T extends Response> CompletableFuture<Optional<T>> askOptional(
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
