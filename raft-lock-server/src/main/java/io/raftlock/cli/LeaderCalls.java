package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Sends requests to the leader, which any node names. For use by one thread. */
final class LeaderCalls implements AutoCloseable {
    /** Longer than an election and the search for a node that a change needs. */
    private static final Duration SEARCH_LIMIT = Duration.ofSeconds(15);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final NodeCalls calls;
    private final List<HostPort> nodes;
    private final Duration limit;

    /** Where to ask next, the last leader first. */
    private final Deque<HostPort> next = new ArrayDeque<>();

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
        long startNanos = System.nanoTime();
        Map<HostPort, String> obstacles = new LinkedHashMap<>();
        while (System.nanoTime() - startNanos < limit.toNanos()) {
            if (next.isEmpty()) {
                next.addAll(nodes);
            }
            HostPort node = next.remove();
            try {
                Response answer = calls.send(node, request, ANSWER_TIMEOUT).join();
                if (answer instanceof Response.NotLeader notLeader) {
                    boolean isNamed = follow(notLeader.leaderAddress());
                    obstacles.put(node, isNamed ? "does not lead" : "knows no leader");
                } else if (answer instanceof Response.Unknown unknown) {
                    obstacles.put(node, unknown.message());
                } else if (isRefused(answer, ErrorCode.BUSY)) {
                    obstacles.put(node, "is busy");
                } else {
                    next.addFirst(node);
                    return answer;
                }
            } catch (CompletionException failure) {
                obstacles.put(node, NoAnswerException.why(failure));
            }
            Thread.sleep(PAUSE.toMillis());
        }
        throw new CommandException(
                ExitCode.NO_LEADER,
                "no node leads, so see that a majority of the members runs: "
                        + obstacles.entrySet().stream()
                                .map(entry -> entry.getKey() + " " + entry.getValue())
                                .collect(Collectors.joining(", ")));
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
                        : "unexpected answer " + answer.kind());
    }

    /** Closes the calls that it was given. */
    @Override
    public void close() {
        calls.close();
    }

    /** Asks the node at that address next, if there is one. */
    private boolean follow(String leader) {
        if (leader.isEmpty()) {
            return false;
        }
        next.addFirst(HostPort.parse(leader));
        return true;
    }

    static boolean isRefused(Response answer, ErrorCode code) {
        return answer instanceof Response.Refused refused && refused.code() == code;
    }
}
