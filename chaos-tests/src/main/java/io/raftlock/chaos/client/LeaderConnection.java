package io.raftlock.chaos.client;

import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A connection to the node that is believed to lead. Owned by the actor of the session. */
final class LeaderConnection {
    private static final long ANSWER_MILLIS = 1_000;

    private final Nodes nodes;
    private final Random random;
    private @Nullable String leader;
    private @Nullable NodeConnection connection;
    private boolean attached;
    private long sentNanos;

    LeaderConnection(Nodes nodes, Random random) {
        this.nodes = nodes;
        this.random = random;
    }

    /** Returns when the last request was sent, by the clock of this process. */
    long sentNanos() {
        return sentNanos;
    }

    /**
     * Sends a request once.
     *
     * @param attach request to send first on each new connection, if present
     * @return the final answer, or empty if the request must be retried
     */
    Optional<Response> ask(Optional<Request> attach, Request request) {
        try {
            if (attach.isPresent() && !attached) {
                Optional<Response> answer = ask(attach.get());
                if (!(answer.orElse(null) instanceof Response.Attached)) {
                    return answer;
                }
                attached = true;
            }
            return ask(request);
        } catch (IOException broken) {
            disconnect();
            return Optional.empty();
        }
    }

    /** Sends a request without waiting for the answer. Does nothing without a connection. */
    void send(Request request) {
        if (connection != null) {
            var _ = connection.ask(request);
        }
    }

    /** Sends a request to a random node, on a connection of its own. */
    Optional<Response> askElsewhere(Request attach, Request request) {
        try (NodeConnection other = nodes.connect(nodes.any(random))) {
            Response answer = await(other, attach);
            return answer instanceof Response.Attached
                    ? settled(await(other, request))
                    : Optional.empty();
        } catch (IOException broken) {
            return Optional.empty();
        }
    }

    /** Returns the messages that the node has pushed since the last call. */
    List<Response> pushes() {
        List<Response> all = new ArrayList<>();
        if (connection != null) {
            for (var push = connection.pushes().poll();
                    push != null;
                    push = connection.pushes().poll()) {
                all.add(push.response());
            }
        }
        return all;
    }

    void disconnect() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        attached = false;
    }

    private Optional<Response> ask(Request request) throws IOException {
        NodeConnection to = connected();
        sentNanos = System.nanoTime();
        Response answer = await(to, request);
        if (answer instanceof Response.NotLeader elsewhere) {
            disconnect();
            leader = elsewhere.leaderAddress().isEmpty() ? null : elsewhere.leaderAddress();
        } else if (NumberedSession.isRefusedAs(ErrorCode.DENIED, answer)) {
            disconnect();
        }
        return settled(answer);
    }

    private static Optional<Response> settled(Response answer) {
        boolean askAgain =
                answer instanceof Response.NotLeader
                        || answer instanceof Response.Unknown
                        || NumberedSession.isRefusedAs(ErrorCode.BUSY, answer)
                        || NumberedSession.isRefusedAs(ErrorCode.DENIED, answer);
        return askAgain ? Optional.empty() : Optional.of(answer);
    }

    private NodeConnection connected() throws IOException {
        NodeConnection now = connection;
        if (now == null) {
            String to = leader == null ? nodes.any(random) : leader;
            // If this node cannot be reached, ask any node next time.
            leader = null;
            now = nodes.connect(to);
            connection = now;
            leader = to;
        }
        return now;
    }

    private Response await(NodeConnection to, Request request) throws IOException {
        try {
            return to.ask(request).get(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the connection broke", e);
        } catch (TimeoutException e) {
            leader = null;
            throw new IOException("no answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
