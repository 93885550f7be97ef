package io.raftlock.cli;

import io.raftlock.connection.FailureText;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.Members;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeInfo;
import io.raftlock.protocol.Response.NodeStatus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Queries the status of a cluster's nodes in parallel. */
final class StatusProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeCalls calls;

    /** Creates a probe that takes ownership of {@code calls}. */
    StatusProbe(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * Queries the nodes, and then any other members that they report, because the caller's list may
     * be out of date. Each request times out after two seconds by default.
     *
     * @throws CommandException if no node responds, and one of them requires TLS or is too old
     */
    StatusReport ask(List<Endpoint> endpoints) {

        calls.forgetNonMembers();
        StatusReport report = new StatusReport(askAll(endpoints));
        if (report.nodeStatuses().isEmpty()) {
            for (NodeAnswer.Down down : report.unanswered()) {
                if (down.kind() == NoAnswerException.Kind.INCOMPATIBLE) {
                    throw new CommandException(down.endpoint().address() + " " + down.why());
                }
            }
        }
        List<Endpoint> unqueriedEndpoints = report.unqueriedEndpoints();
        while (!unqueriedEndpoints.isEmpty()) {
            report = report.with(askAll(unqueriedEndpoints));
            unqueriedEndpoints = report.unqueriedEndpoints();
        }
        return withRelayedLeader(report.withoutFormerMembers());
    }

    /** Asks a leader that has not answered again, through one of its followers. */
    private StatusReport withRelayedLeader(StatusReport report) {
        if (report.leader().isPresent() || report.split().isPresent()) {
            return report;
        }
        List<NodeAnswer> answers = new ArrayList<>(report.answers());
        answers.replaceAll(
                node -> node instanceof NodeAnswer.Down ? askThroughFollower(node, report) : node);
        return new StatusReport(answers);
    }

    private NodeAnswer askThroughFollower(NodeAnswer silent, StatusReport report) {
        // An address from --endpoints has no id, unless a member advertises it.
        String id =
                report.membership()
                        .replicated()
                        .flatMap(members -> members.entryOf(silent))
                        .map(member -> member.addresses().id())
                        .orElse(silent.name());
        return report.answered()
                .filter(node -> !id.isEmpty() && node.status().leaderId().equals(id))
                .map(follower -> follower.endpoint().address())
                .map(follower -> ask(silent.endpoint().through(follower)).join())
                .filter(node -> node instanceof NodeAnswer.Up && node.name().equals(id))
                .findFirst()
                .orElse(silent);
    }

    /** Returns the warnings of nodes that are open to untrusted access, by node id. */
    Map<String, String> securityWarnings(StatusReport report) {
        Map<String, String> warnings = new LinkedHashMap<>();
        askEach(report, new Request.DescribeExposure(), Response.Exposure.class)
                .forEach((node, exposure) -> warnings.put(node, exposure.text()));
        warnings.values().removeIf(String::isEmpty);
        return warnings;
    }

    /**
     * Sends a best-effort request to each node that is up, and returns the responses by node id.
     */
    <T extends Response> Map<String, T> askEach(
            StatusReport report, Request request, Class<T> expected) {
        Map<String, T> responses = new LinkedHashMap<>();
        report.answered()
                .forEach(
                        node ->
                                askOptional(node.endpoint(), request, expected)
                                        .join()
                                        .ifPresent(
                                                response -> responses.put(node.name(), response)));
        return responses;
    }

    NodeCalls calls() {
        return calls;
    }

    private List<NodeAnswer> askAll(List<Endpoint> endpoints) {
        List<CompletableFuture<NodeAnswer>> pendingAnswers =
                endpoints.stream().map(this::ask).toList();
        return pendingAnswers.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<NodeAnswer> ask(Endpoint endpoint) {
        CompletableFuture<Response> status = send(endpoint, new Request.Status());
        // A stalled disk can block the Members request. Its failure is therefore ignored, so that a
        // timeout does not hide the node's other responses.
        CompletableFuture<Optional<Members>> members =
                askOptional(endpoint, new Request.Members(), Members.class);
        CompletableFuture<Optional<Membership>> membership =
                askDetail(status, endpoint, new Request.DescribeMembership(), Membership.class);
        CompletableFuture<Optional<ClusterView>> view =
                askDetail(status, endpoint, new Request.DescribeCluster(), ClusterView.class);
        CompletableFuture<Optional<NodeInfo>> info =
                askDetail(status, endpoint, new Request.DescribeNode(), NodeInfo.class);
        CompletableFuture<Optional<Response.Progress>> progress =
                askDetail(
                        status, endpoint, new Request.DescribeProgress(), Response.Progress.class);
        return CompletableFuture.allOf(status, members, membership, view, info, progress)
                .<NodeAnswer>thenApply(
                        all ->
                                status.join() instanceof NodeStatus node
                                        ? new NodeAnswer.Up(
                                                endpoint,
                                                node,
                                                members.join(),
                                                membership.join(),
                                                view.join(),
                                                info.join(),
                                                progress.join())
                                        : new NodeAnswer.Down(
                                                endpoint, FailureText.of(status.join())))
                .exceptionally(
                        failure -> NodeAnswer.Down.of(endpoint, NoAnswerException.of(failure)));
    }

    /**
     * Sends a request once {@code status} has arrived. The result is empty if the node refuses it.
     * If two attempts get no response, the future fails instead, because otherwise the health of a
     * slow node would not be checked.
     */
    private <T extends Response> CompletableFuture<Optional<T>> askDetail(
            CompletableFuture<Response> status,
            Endpoint endpoint,
            Request request,
            Class<T> expected) {
        return status.thenCompose(
                _ ->
                        askFor(endpoint, request, expected)
                                .exceptionallyCompose(
                                        failure -> askFor(endpoint, request, expected)));
    }

    /** Sends a best-effort request: any failure yields an empty result. */
    private <T extends Response> CompletableFuture<Optional<T>> askOptional(
            Endpoint endpoint, Request request, Class<T> expected) {
        return askFor(endpoint, request, expected).exceptionally(failure -> Optional.empty());
    }

    private <T extends Response> CompletableFuture<Optional<T>> askFor(
            Endpoint endpoint, Request request, Class<T> expected) {
        return send(endpoint, request)
                .thenApply(
                        response ->
                                Optional.of(response)
                                        .filter(expected::isInstance)
                                        .map(expected::cast));
    }

    private CompletableFuture<Response> send(Endpoint endpoint, Request request) {
        HostPort relay = endpoint.relay();
        return relay == null
                ? calls.query(endpoint.address(), request, TIMEOUT)
                : calls.queryThrough(relay, request, TIMEOUT);
    }

    @Override
    public void close() {
        calls.close();
    }
}
