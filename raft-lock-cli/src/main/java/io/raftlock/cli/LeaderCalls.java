package io.raftlock.cli;

import static java.util.function.Predicate.not;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.IgnoredCredentials;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Sends a command's requests to the leader, over the client's {@link LeaderLink}. For use by one
 * thread, which waits for each answer. The state is owned by the loop.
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
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * Allows for a load balancer that only some of the time leads to a node of the right cluster
     * with an acceptable certificate.
     */
    static final int MAX_WRONG_NODES_IN_A_ROW = 10;

    private final NodeCalls calls;
    private final List<HostPort> nodes;
    private final Duration searchTimeout;
    private final Set<HostPort> unresponsiveNodes = ConcurrentHashMap.newKeySet();

    private final Endpoints endpoints;
    private final LeaderLink link;
    private @Nullable Call call;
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
        RandomGenerator random = new SplittableRandom();
        endpoints = new Endpoints(this.nodes, random);
        long timeoutNanos = calls.limit(ANSWER_TIMEOUT).toNanos();
        // A move repeats the request, so a slow leader gets far more time than a lease could give.
        LeaderLink.Settings settings =
                new LeaderLink.Settings(
                        calls.settings.login(),
                        timeoutNanos / 2,
                        timeoutNanos,
                        timeoutNanos,
                        calls.pin);
        link =
                new LeaderLink(
                        calls.loop, calls.transport, endpoints, random, settings, new LinkOwner());
    }

    /**
     * Returns the leader's response. The request is retried until a leader responds. The response
     * is {@link Response.Unknown} if the request may have taken effect and is not {@linkplain
     * Request#isSafeToRepeat safe to repeat}.
     *
     * @throws CommandException if no leader responds within the search timeout, 15 s by default
     */
    Response ask(Request request) throws InterruptedException {
        Login login = calls.settings.login();
        if (!hasCheckedCredentials && (login != null || calls.settings.hasCertificate())) {
            hasCheckedCredentials = true;
            IgnoredCredentials.warning(login, ask(IgnoredCredentials.QUESTION))
                    .ifPresent(LOG::warn);
        }
        Call next = new Call(request);
        calls.loop.execute(next::begin);
        try {
            return next.answer.get();
        } catch (ExecutionException failure) {
            throw (CommandException) failure.getCause();
        }
    }

    /**
     * Sends a best-effort request to these nodes in parallel, and returns their responses. A node
     * that fails counts as {@link Response.Unknown}, and is not asked again.
     */
    List<Response> askOthers(List<String> addresses, Request request) {
        List<CompletableFuture<Response>> responses =
                addresses.stream()
                        .map(HostPort::parse)
                        .filter(not(unresponsiveNodes::contains))
                        .map(
                                node ->
                                        calls.send(node, request, OTHER_NODES_TIMEOUT)
                                                .exceptionally(
                                                        failure -> {
                                                            unresponsiveNodes.add(node);
                                                            return new Response.Unknown(
                                                                    failure.toString());
                                                        }))
                        .toList();
        return responses.stream().map(CompletableFuture::join).toList();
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

    private final class LinkOwner implements LeaderLink.Owner {
        @Override
        public void linkUp() {
            link.dialLeader();
            if (call != null) {
                call.send();
            }
        }

        @Override
        public void linkDown() {
            if (call != null) {
                call.isInFlight &= !call.request.isSafeToRepeat();
            }
        }

        @Override
        public void denied(Response.Refused refused) {
            if (call != null) {
                call.answer.complete(refused);
            }
        }
    }

    /** One request, until it has its answer. */
    private final class Call {
        private final Request request;
        private final CompletableFuture<Response> answer = new CompletableFuture<>();

        /** A paused node may use up a whole --timeout, which must leave time for the others. */
        private final long deadlineNanos =
                System.nanoTime()
                        + searchTimeout.toNanos()
                        + calls.limit(Duration.ZERO).toNanos() * (nodes.size() / 2);

        private boolean isInFlight;

        Call(Request request) {
            this.request = request;
        }

        void begin() {
            call = this;
            link.connect();
            check();
        }

        /** Gives up if waiting is of no use, and otherwise sends the request if it is due. */
        private void check() {
            SearchFailure search =
                    new SearchFailure(nodes, calls.transport, endpoints, calls.settings.timeout());
            long overdueNanos = System.nanoTime() - deadlineNanos;
            if (!isInFlight) {
                (overdueNanos < 0 ? search.ifHopeless() : Optional.of(search.explain()))
                        .ifPresent(answer::completeExceptionally);
            } else if (overdueNanos > calls.limit(ANSWER_TIMEOUT).toNanos()) {
                onResponse(new Response.Unknown("the leader does not answer"));
            }
            if (!answer.isDone()) {
                send();
                Loop.Timer _ =
                        calls.loop.schedule(
                                this::check, isInFlight ? PAUSE_NANOS : PAUSE_NANOS / 20);
            }
        }

        void send() {
            if (link.isUp()
                    && !link.isAboutToMove()
                    && !isInFlight
                    && !answer.isDone()
                    && System.nanoTime() - deadlineNanos < 0) {
                isInFlight = true;
                link.send(request, (response, sentNanos) -> onResponse(response));
            }
        }

        private void onResponse(Response response) {
            isInFlight = false;
            if (isRefused(response, ErrorCode.BUSY)) {
                link.busy(((Response.Refused) response).message());
            } else if (!(response instanceof Response.NotLeader
                    || (response instanceof Response.Unknown && request.isSafeToRepeat()))) {
                answer.complete(response);
            }
        }
    }
}
