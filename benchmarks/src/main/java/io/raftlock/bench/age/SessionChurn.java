package io.raftlock.bench.age;

import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.tls.TlsClient;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Opens short sessions in bulk, each under a new client name. They share a connection, because a
 * TLS handshake for each would saturate a small machine. One thread opens them, and any may count.
 */
final class SessionChurn {
    private static final int BATCH = 27;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration BOUND = Duration.ofSeconds(20);
    private static final Request.Hello HELLO =
            new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);

    private final String[] endpoints;
    private final TlsClient tls;
    private final AtomicLong sessions = new AtomicLong();
    private int leader;

    SessionChurn(TlsCluster nodes) {
        endpoints = nodes.endpoints();
        tls = nodes.tls();
    }

    long sessions() {
        return sessions.get();
    }

    /** Each session takes a lock. A third of them are left to expire, and the others are closed. */
    void openBatch(long turn) {
        try (NodeConnection connection =
                NodeConnection.open(endpoints[leader], BOUND, HELLO, tls)) {
            CompletableFuture.allOf(
                            IntStream.range(0, BATCH)
                                    .mapToObj(
                                            i ->
                                                    use(
                                                            connection,
                                                            "pod-" + turn + "-" + i,
                                                            i % 3 == 0))
                                    .toArray(CompletableFuture<?>[]::new))
                    .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (IOException | CompletionException notTheLeader) {
            leader = (leader + 1) % endpoints.length;
        }
    }

    private CompletableFuture<?> use(NodeConnection connection, String name, boolean expires) {
        return PlainSession.open(connection, TTL, name)
                .thenCompose(
                        session -> {
                            sessions.incrementAndGet();
                            CompletableFuture<?> grant =
                                    session.acquire(new LockName("tasks/" + name));
                            return CompletableFuture.allOf(
                                    expires ? grant : grant.thenCompose(any -> session.close()));
                        });
    }
}
