package io.raftlock.cli;

import static java.util.function.Predicate.not;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.IgnoredCredentials;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends requests to the leader: directly if possible, and otherwise through a node that relays
 * them. For use by one thread.
 */
final class LeaderCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCalls.class);

    /**
     * How long to search for the leader. This is long enough for an election to complete and,
     * during a membership change, for the leader to locate the node that the change concerns.
     */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OTHER_NODES_TIMEOUT = Duration.ofSeconds(2);
    private static final NodeCalls.Timeouts DEFAULT_TIMEOUTS =
            NodeCalls.Timeouts.of(ANSWER_TIMEOUT);

    /**
     * The timeouts for the first attempt to reach a node, unless it is the last configured one. The
     * handshake timeout is short so that the search quickly moves past a paused node, which accepts
     * connections but never responds.
     */
    private static final NodeCalls.Timeouts FIRST_ATTEMPT_TIMEOUTS =
            new NodeCalls.Timeouts(Duration.ofSeconds(2), ANSWER_TIMEOUT);

    private final NodeCalls calls;
    private final List<HostPort> nodes;
    private final Duration searchTimeout;
    private final Set<HostPort> unresponsiveNodes = new HashSet<>();

    /** The node that served the last request. */
    private @Nullable HostPort leader;

    private boolean hasCheckedCredentials;

    /**
     * Creates an instance with the default search timeout.
     *
     * @param nodes the client addresses of some of the nodes
     */
    LeaderCalls(NodeCalls calls, Collection<HostPort> nodes) {
        this(calls, nodes, SEARCH_TIMEOUT);
    }

    /** Creates an instance with a custom search timeout, for tests. */
    LeaderCalls(NodeCalls calls, Collection<HostPort> nodes, Duration searchTimeout) {
        this.calls = calls;
        this.nodes = List.copyOf(nodes);
        this.searchTimeout = searchTimeout;
        calls.chooseClusterAmong(this.nodes);
    }

    /**
     * Returns the leader's response. The request is retried until a leader responds. The response
     * is {@link Response.Unknown} if the request may have taken effect and is not {@link
     * #isSafeToRepeat safe to repeat}.
     *
     * @throws CommandException if no leader responds within the search timeout, 15 s by default
     */
    Response ask(Request request) throws InterruptedException {
        return search(request, /* stopsAtOldNode= */ false).orElseThrow();
    }

    /**
     * Like {@link #ask(Request)}, but returns empty as soon as a node is too old for the request.
     */
    Optional<Response> askIfSupported(Request request) throws InterruptedException {
        return search(request, /* stopsAtOldNode= */ true);
    }

    private Optional<Response> search(Request request, boolean stopsAtOldNode)
            throws InterruptedException {
        LeaderSearch search = new LeaderSearch(nodes, leader);
        Set<HostPort> triedNodes = new HashSet<>();
        long startNanos = System.nanoTime();
        // A paused node may use up a whole --timeout, which must leave time for the others.
        long limitNanos =
                searchTimeout
                        .plus(calls.limit(Duration.ZERO).multipliedBy(nodes.size() / 2))
                        .toNanos();
        while (System.nanoTime() - startNanos < limitNanos && !search.isHopeless()) {
            HostPort node = search.next();
            long sentNanos = System.nanoTime();
            try {
                boolean usesShortTimeout =
                        triedNodes.add(node)
                                && (!nodes.contains(node) || !triedNodes.containsAll(nodes));
                Response answer =
                        send(
                                node,
                                request,
                                usesShortTimeout ? FIRST_ATTEMPT_TIMEOUTS : DEFAULT_TIMEOUTS);
                if (answer instanceof Response.NotLeader notLeader) {
                    search.recordNotLeader(node, notLeader.leaderAddress());
                } else if (answer instanceof Response.Unknown unknown && isSafeToRepeat(request)) {
                    search.recordNotServed(node, unknown.message());
                } else if (isRefused(answer, ErrorCode.BUSY)) {
                    search.recordBusy(node, ((Response.Refused) answer).message());
                } else {
                    leader = node;
                    return Optional.of(answer);
                }
            } catch (CompletionException failure) {
                NoAnswerException noAnswer = NoAnswerException.of(failure);
                if (stopsAtOldNode && noAnswer.kind() == NoAnswerException.Kind.TOO_OLD) {
                    return Optional.empty();
                }
                search.recordNoResponse(node, noAnswer, sentNanos);
                Optional<HostPort> tlsNode = search.nodeRequiringTls();
                if (tlsNode.isPresent()) {
                    throw TlsRequired.errorFor(tlsNode.get());
                }
            }
            Thread.sleep(search.nextPause().toMillis());
        }
        throw new CommandException(ExitCode.NO_LEADER, search.failureMessage());
    }

    /**
     * Whether a second copy of the request can do no more than the first. Otherwise it could move
     * the leadership again, or hit a hold or an entry that was created in between.
     */
    static boolean isSafeToRepeat(Request request) {
        if (request instanceof Request.ForceReleaseOfSession ofSession) {
            return isSafeToRepeat(ofSession.release());
        }
        if (request instanceof Request.ForceRelease release) {
            return release.token() != 0;
        }
        return !(request instanceof Request.TransferLeadership
                || request instanceof Request.ForceDelete);
    }

    /**
     * Sends a best-effort request, without retries, to the node that served the last request.
     * Returns empty if the expected response does not arrive, for example because the node runs a
     * version that does not support the request.
     */
    <T extends Response> Optional<T> askOptional(Request request, Class<T> expectedType) {
        return Optional.ofNullable(leader)
                .map(
                        node ->
                                calls.sendToLeader(node, request, DEFAULT_TIMEOUTS)
                                        .handle((answer, failure) -> answer)
                                        .join())
                .filter(expectedType::isInstance)
                .map(expectedType::cast);
    }

    /**
     * Sends a best-effort request to these nodes in parallel. Returns the responses that arrive in
     * time. A node that fails is not asked again.
     */
    List<Response> askOthers(List<String> addresses, Request request) {
        List<HostPort> others =
                addresses.stream()
                        .map(HostPort::parse)
                        .filter(not(unresponsiveNodes::contains))
                        .toList();
        List<CompletableFuture<Response>> pendingResponses =
                others.stream()
                        .map(
                                node ->
                                        calls.send(
                                                node,
                                                request,
                                                NodeCalls.Timeouts.of(OTHER_NODES_TIMEOUT)))
                        .toList();
        List<Response> responses = new ArrayList<>();
        for (int index = 0; index < others.size(); index++) {
            try {
                responses.add(pendingResponses.get(index).join());
            } catch (CompletionException failure) {
                LOG.debug("{} does not answer", others.get(index), failure);
                unresponsiveNodes.add(others.get(index));
            }
        }
        return responses;
    }

    /**
     * Sends the request. Before the first request, warns if the cluster ignores the credentials.
     */
    private Response send(HostPort node, Request request, NodeCalls.Timeouts timeouts) {
        if (calls.hasCredentials() && !hasCheckedCredentials) {
            // Ask the leader which user, if any, it has authenticated the caller as.
            Response credentialsResponse =
                    calls.sendToLeader(node, IgnoredCredentials.QUESTION, timeouts).join();
            if (credentialsResponse instanceof Response.NotLeader
                    || isRefused(credentialsResponse, ErrorCode.DENIED)) {
                return credentialsResponse;
            }
            hasCheckedCredentials = credentialsResponse instanceof Response.Users;
            IgnoredCredentials.warning(calls.login(), credentialsResponse).ifPresent(LOG::warn);
        }
        return calls.sendToLeader(node, request, timeouts).join();
    }

    /**
     * Like {@link #ask(Request)}, but requires a response of the given type.
     *
     * @throws CommandException if no leader responds, or it refuses or returns another type
     */
    <T extends Response> T ask(Request request, Class<T> expectedType) throws InterruptedException {
        return expect(ask(request), expectedType);
    }

    /** Casts the response to the expected type, or throws a {@link CommandException}. */
    static <T extends Response> T expect(Response answer, Class<T> expectedType) {
        if (expectedType.isInstance(answer)) {
            return expectedType.cast(answer);
        }
        if (answer instanceof Response.Unknown unknown) {
            throw new CommandException(
                    ExitCode.NO_LEADER,
                    "the change may or may not have been made (%s): check before you repeat it"
                            .formatted(unknown.message()));
        }
        throw new CommandException(
                ExitCode.CANNOT_START,
                answer instanceof Response.Refused refused
                        ? refused.message()
                        : "unexpected response " + answer.kind());
    }

    /** Closes the underlying {@link NodeCalls}. */
    @Override
    public void close() {
        calls.close();
    }

    static boolean isRefused(Response answer, ErrorCode code) {
        return answer instanceof Response.Refused refused && refused.code() == code;
    }
}
