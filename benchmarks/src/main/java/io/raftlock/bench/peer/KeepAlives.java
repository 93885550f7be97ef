package io.raftlock.bench.peer;

import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keep-alives for callers of a client, which renews its own session by itself and has no call for
 * it: they are of a session beside it, at the leader. For use by any thread.
 */
final class KeepAlives implements AutoCloseable {
    /** As a client's. */
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final Duration BOUND = Duration.ofSeconds(5);

    private final PlainSession session;

    private KeepAlives(PlainSession session) {
        this.session = session;
    }

    /**
     * Opens their session.
     *
     * @param endpoints host:port of each node, of which only the leader opens it
     * @throws IllegalStateException if none does
     */
    static KeepAlives open(List<String> endpoints) {
        Exception last = new IllegalArgumentException("no endpoints");
        for (String each : endpoints) {
            try {
                return new KeepAlives(
                        NodeConnection.connect(each, BOUND)
                                .thenCompose(KeepAlives::openSession)
                                .get(BOUND.toMillis(), TimeUnit.MILLISECONDS));
            } catch (ExecutionException | TimeoutException e) {
                last = e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                last = e;
                break;
            }
        }
        throw new IllegalStateException("no node opens a session", last);
    }

    private static CompletableFuture<PlainSession> openSession(NodeConnection node) {
        return PlainSession.open(node, TTL, "keep-alives")
                .whenComplete(
                        (session, failure) -> {
                            if (failure != null) {
                                node.close();
                            }
                        });
    }

    /** Returns when the leader has said that the session lives. */
    void renew() throws ExecutionException, InterruptedException {
        Response.KeptAlive _ = session.keepAlive().get();
    }

    @Override
    public void close() {
        // A leader that does not hear it ends the session when its time is over.
        var _ =
                session.close()
                        .orTimeout(BOUND.toMillis(), TimeUnit.MILLISECONDS)
                        .whenComplete((closed, failure) -> session.connection().close());
    }
}
