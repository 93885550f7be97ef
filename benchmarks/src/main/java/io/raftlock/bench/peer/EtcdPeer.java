package io.raftlock.bench.peer;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The lock service of etcd by jetcd. It gives the lock again to who has it by the same lease, so
 * each lock has a lease of its own, which the client renews.
 */
final class EtcdPeer implements Peer {
    private static final long FAILOVER_TTL_SECONDS = 10;

    /** So long that no renewal falls into a turn. */
    private static final long THROUGHPUT_TTL_SECONDS = 300;

    private static final int RENEWALS_PER_TTL = 10;
    private static final long LEASE_BOUND_SECONDS = 30;

    /** Enough for a free lock. Callers that queue for a lock would need more. */
    private static final long DEADLINE_MILLIS = 250;

    private final Client client;
    private final long ttlSeconds;

    /**
     * In place of jetcd's stream of renewals, which needs Netty 4.2 and stays with a silent server.
     */
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** Those that this client renews, by their identifiers. */
    private final Map<Long, Future<?>> renewals = new ConcurrentHashMap<>();

    private volatile Runnable onLeaseLost = () -> {};

    private EtcdPeer(Client client, long ttlSeconds) {
        this.client = client;
        this.ttlSeconds = ttlSeconds;
    }

    static EtcdPeer connect(List<String> endpoints, Tuning tuning) {
        String[] addresses =
                endpoints.stream().map(each -> "http://" + each).toArray(String[]::new);
        ClientBuilder builder = Client.builder().endpoints(addresses).keepaliveWithoutCalls(false);
        if (tuning == Tuning.FAILOVER) {
            // The caller retries at once; jetcd would first pause for half a second.
            builder.interceptor(new Deadlines()).retryMaxAttempts(0);
        }
        return new EtcdPeer(
                builder.build(),
                tuning == Tuning.FAILOVER ? FAILOVER_TTL_SECONDS : THROUGHPUT_TTL_SECONDS);
    }

    static List<String> settings(Tuning tuning) {
        String pings = "no pings while idle, for which etcd would disconnect it";
        return switch (tuning) {
            case THROUGHPUT -> List.of("leases of %d s".formatted(THROUGHPUT_TTL_SECONDS), pings);
            case FAILOVER ->
                    List.of(
                            "a deadline of %d ms for each call".formatted(DEADLINE_MILLIS),
                            "retries at once with the same lease",
                            "leases of %d s".formatted(FAILOVER_TTL_SECONDS),
                            pings);
        };
    }

    @Override
    public void onSessionLost(Runnable action) {
        onLeaseLost = action;
    }

    @Override
    public PeerLock lock(String name) {
        return blocking(leased(name));
    }

    @Override
    public RenewablePeerLock renewableLock(String name) {
        Leased lock = leased(name);
        return RenewablePeerLock.of(blocking(lock), () -> lock.renew().get());
    }

    private static PeerLock blocking(Leased lock) {
        return new PeerLock() {
            @Override
            public void acquire() throws ExecutionException, InterruptedException {
                lock.acquire().toCompletableFuture().get();
            }

            @Override
            public void release() throws ExecutionException, InterruptedException {
                lock.release().toCompletableFuture().get();
            }
        };
    }

    @Override
    public AsyncPeerLock asyncLock(String name) {
        return leased(name);
    }

    private Leased leased(String name) {
        return new Leased(ByteSequence.from(name, StandardCharsets.UTF_8));
    }

    private long lease() {
        try {
            long lease =
                    client.getLeaseClient()
                            .grant(ttlSeconds)
                            .get(LEASE_BOUND_SECONDS, TimeUnit.SECONDS)
                            .getID();
            long period = ttlSeconds / RENEWALS_PER_TTL;
            renewals.put(
                    lease,
                    timer.scheduleWithFixedDelay(
                            () -> renewInBackground(lease), period, period, TimeUnit.SECONDS));
            return lease;
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("etcd gives no lease", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Renewals that fail show as locks that cannot be had. */
    private void renewInBackground(long lease) {
        var _ = client.getLeaseClient().keepAliveOnce(lease);
    }

    /** Waits for the revocations, which would otherwise take from the next system's turn. */
    @Override
    public void forgetLocks() {
        CompletableFuture.allOf(
                        renewals.keySet().stream()
                                .map(this::revoke)
                                .toArray(CompletableFuture<?>[]::new))
                .orTimeout(LEASE_BOUND_SECONDS, TimeUnit.SECONDS)
                // A lease that is not revoked expires.
                .exceptionally(failure -> null)
                .join();
    }

    private CompletableFuture<?> revoke(long lease) {
        stopRenewing(lease);
        return client.getLeaseClient().revoke(lease);
    }

    private void stopRenewing(long lease) {
        Future<?> renewal = renewals.remove(lease);
        if (renewal != null) {
            renewal.cancel(false);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }

    /**
     * A failed call can be repeated: with the same lease, etcd finds the key that it made before.
     */
    private final class Leased implements AsyncPeerLock {
        private final ByteSequence name;
        private long lease = lease();
        private volatile boolean isLeaseLost;
        private @Nullable ByteSequence key;

        Leased(ByteSequence name) {
            this.name = name;
        }

        @Override
        public CompletionStage<?> acquire() {
            if (isLeaseLost) {
                stopRenewing(lease);
                lease = lease();
                isLeaseLost = false;
            }
            return client.getLockClient()
                    .lock(name, lease)
                    .thenAccept(response -> key = response.getKey())
                    .whenComplete((nothing, failure) -> checkLease(failure));
        }

        private void checkLease(@Nullable Throwable failure) {
            if (failure != null && failure.toString().contains("lease not found")) {
                isLeaseLost = true;
                onLeaseLost.run();
            }
        }

        @Override
        public CompletionStage<?> release() {
            ByteSequence held = key;
            if (held == null) {
                throw new IllegalStateException("not held: " + name);
            }
            return client.getLockClient().unlock(held);
        }

        /** Fails if the lease is over. */
        CompletableFuture<LeaseKeepAliveResponse> renew() {
            return client.getLeaseClient().keepAliveOnce(lease);
        }
    }

    /**
     * Without a deadline, a request that a follower has forwarded to a dead leader fails only with
     * the server's own timeout, after some seconds.
     */
    private static final class Deadlines implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(
                    method, options.withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS));
        }
    }
}
