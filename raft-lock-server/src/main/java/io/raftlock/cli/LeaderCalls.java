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

/** Sends requests to the leader, which any node names. For use by one thread. */
final class LeaderCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCalls.class);

    /** Longer than an election and the search for a node that a change needs. */
    private static final Duration SEARCH_LIMIT = Duration.ofSeconds(15);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OTHERS_TIMEOUT = Duration.ofSeconds(2);

    private final NodeCalls calls;
    private final List<HostPort> nodes;
    private final Duration limit;
    private final Set<HostPort> silent = new HashSet<>();

    /** Where the last request was served. */
    private @Nullable HostPort leader;

    private boolean areCredentialsChecked;

    /**
     * @param nodes client addresses of some nodes of the cluster
     */
    LeaderCalls(NodeCalls calls, Collection<HostPort> nodes) {
        this(calls, nodes, SEARCH_LIMIT);
    }

    /** For tests. */
    LeaderCalls(NodeCalls calls, Collection<HostPort> nodes, Duration limit) {
        this.calls = calls;
        this.nodes = List.copyOf(nodes);
        this.limit = limit;
    }

    /**
     * Returns the leader's answer. While no node leads or answers, the request is sent again, so it
     * must be one that can be repeated.
     *
     * @throws CommandException if that goes on for 15 s
     */
    Response ask(Request request) throws InterruptedException {
        LeaderSearch search = new LeaderSearch(nodes, leader);
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < limit.toNanos()) {
            HostPort node = search.next();
            long sentNanos = System.nanoTime();
            try {
                Response answer = send(node, request);
                if (answer instanceof Response.NotLeader notLeader) {
                    search.notLeader(node, notLeader.leaderAddress());
                } else if (answer instanceof Response.Unknown unknown) {
                    search.notServed(node, unknown.message());
                } else if (isRefused(answer, ErrorCode.BUSY)) {
                    search.busy(node, ((Response.Refused) answer).message());
                } else {
                    leader = node;
                    return answer;
                }
            } catch (CompletionException failure) {
                search.failed(node, NoAnswerException.why(failure), sentNanos);
                Optional<HostPort> encrypted = search.requiringTls();
                if (encrypted.isPresent()) {
                    throw TlsRequired.at(encrypted.get());
                }
            }
            Thread.sleep(search.nextPause().toMillis());
        }
        throw new CommandException(ExitCode.NO_LEADER, search.failure());
    }

    /**
     * Asks the node that served the last request, once, for what a command can do without. Returns
     * empty if it does not answer so, as one of an older version.
     */
    <T extends Response> Optional<T> askForMore(Request request, Class<T> expected) {
        return Optional.ofNullable(leader)
                .map(
                        node ->
                                calls.sendToLeader(node, request, ANSWER_TIMEOUT)
                                        .handle((answer, failure) -> answer)
                                        .join())
                .filter(expected::isInstance)
                .map(expected::cast);
    }

    /**
     * Asks the nodes at these addresses at once, for what a command can do without. Returns the
     * responses that arrive in time. A node that fails is not asked again.
     */
    List<Response> askOthers(List<String> addresses, Request request) {
        List<HostPort> others =
                addresses.stream().map(HostPort::parse).filter(not(silent::contains)).toList();
        List<CompletableFuture<Response>> pending =
                others.stream().map(node -> calls.send(node, request, OTHERS_TIMEOUT)).toList();
        List<Response> responses = new ArrayList<>();
        for (int at = 0; at < others.size(); at++) {
            try {
                responses.add(pending.get(at).join());
            } catch (CompletionException failure) {
                LOG.debug("{} does not answer", others.get(at), failure);
                silent.add(others.get(at));
            }
        }
        return responses;
    }

    /** Sends the request. Before the first one, warns if the cluster ignores the credentials. */
    private Response send(HostPort node, Request request) {
        if (calls.hasCredentials() && !areCredentialsChecked) {
            Response caller =
                    calls.sendToLeader(node, IgnoredCredentials.QUESTION, ANSWER_TIMEOUT).join();
            if (caller instanceof Response.NotLeader || isRefused(caller, ErrorCode.DENIED)) {
                return caller;
            }
            areCredentialsChecked = caller instanceof Response.Users;
            IgnoredCredentials.warning(calls.login(), caller).ifPresent(LOG::warn);
        }
        return calls.sendToLeader(node, request, ANSWER_TIMEOUT).join();
    }

    /**
     * Returns the leader's answer, which has to be of that type.
     *
     * @throws CommandException also if the leader refuses
     */
    <T extends Response> T ask(Request request, Class<T> expected) throws InterruptedException {
        return expect(ask(request), expected);
    }

    static <T extends Response> T expect(Response answer, Class<T> expected) {
        if (expected.isInstance(answer)) {
            return expected.cast(answer);
        }
        throw new CommandException(
                ExitCode.CANNOT_START,
                answer instanceof Response.Refused refused
                        ? refused.message()
                        : "unexpected response " + answer.kind());
    }

    /** Closes the calls that it was given. */
    @Override
    public void close() {
        calls.close();
    }

    static boolean isRefused(Response answer, ErrorCode code) {
        return answer instanceof Response.Refused refused && refused.code() == code;
    }
}
