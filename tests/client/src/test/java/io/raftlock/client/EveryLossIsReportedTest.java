package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Crosses every way to hold a lock with every way to lose it. No holder's work ends in silence. */
class EveryLossIsReportedTest extends SimulatedClient {
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final Duration STEP = Duration.ofMillis(50);

    enum Type {
        MUTEX,
        CACHED,
        HANDED_OFF,
        ASYNC_RELEASE,
        READ,
        WRITE,
        SET,
        STRIPE,
        SEMAPHORE
    }

    enum Way {
        THREAD,
        CLOSED_GRANT,
        RELEASED_GRANT,
        RUN,
        RUN_ASYNC,
        LISTENER,
        LEADER_TASK
    }

    enum Loss {
        CUT_OFF(LossReason.LEASE_RAN_OUT),
        EXPIRY(LossReason.SESSION_EXPIRED),
        TIME_LIMIT(LossReason.MAX_HOLD_REACHED),
        FORCED_RELEASE(LossReason.FORCED),
        RESTORE(LossReason.SESSION_EXPIRED),
        CLOSE(LossReason.CLIENT_CLOSED),
        CLOSE_AT_ONCE(LossReason.CLIENT_CLOSED);

        private final LossReason reason;

        Loss(LossReason reason) {
            this.reason = reason;
        }
    }

    private final Pause work = new Pause(loop);
    private final Caller closer = new Caller(loop);

    static Stream<Arguments> cells() {
        List<Arguments> cells = new ArrayList<>();
        for (Type type : Type.values()) {
            for (Way way : Way.values()) {
                for (Loss loss : Loss.values()) {
                    if (exists(type, way, loss)) {
                        cells.add(Arguments.of(type, way, loss));
                    }
                }
            }
        }
        return cells.stream();
    }

    /**
     * Elections use a mutex. A semaphore has only grants, and its {@code run} has no time limit.
     */
    private static boolean exists(Type type, Way way, Loss loss) {
        return switch (way) {
            case CLOSED_GRANT, RELEASED_GRANT -> true;
            case THREAD, RUN_ASYNC -> type != Type.SEMAPHORE;
            case RUN -> type != Type.SEMAPHORE || loss != Loss.TIME_LIMIT;
            case LISTENER, LEADER_TASK -> type == Type.MUTEX;
        };
    }

    @AfterEach
    void endThread() throws InterruptedException {
        closer.close();
    }

    @ParameterizedTest
    @MethodSource("cells")
    void theHolderIsTold(Type type, Way way, Loss loss) throws Exception {
        client = build(builderFor(type), 3);
        lock = lockOf(type);
        AcquireOptions options =
                loss == Loss.TIME_LIMIT
                        ? AcquireOptions.defaults().maxHold(LIMIT)
                        : AcquireOptions.defaults();
        if (way == Way.LISTENER || way == Way.LEADER_TASK) {
            assertLeaderIsTold(way, options, loss);
            return;
        }
        FutureTask<Throwable> holder =
                thread.start(() -> catchThrowable(() -> hold(type, way, options, loss)));
        pass(Duration.ofMillis(500));
        assertThat(work.hasBegun()).isTrue();
        inflict(loss);
        work.end();
        assertThat(thread.finish(holder))
                .isInstanceOfSatisfying(
                        LockLostException.class,
                        lost -> assertThat(lost.reason()).isEqualTo(loss.reason));
    }

    private RaftLockClient.Builder builderFor(Type type) {
        return switch (type) {
            case CACHED -> builder().cacheFor(TTL);
            case HANDED_OFF -> builder().cacheFor(TTL).localHandOff(4, Duration.ofMillis(10));
            case ASYNC_RELEASE -> builder().asyncRelease(true);
            case MUTEX, READ, WRITE, SET, STRIPE, SEMAPHORE -> builder();
        };
    }

    private DistributedLock lockOf(Type type) {
        return switch (type) {
            case READ -> client.readWriteLock("k").readLock();
            case WRITE -> client.readWriteLock("k").writeLock();
            case SET -> client.lockSet("k", "other");
            case STRIPE -> client.striped("k", 4).get("key");
            case MUTEX, CACHED, HANDED_OFF, ASYNC_RELEASE, SEMAPHORE -> client.lock("k");
        };
    }

    private LockGrant acquire(Type type, AcquireOptions options) {
        return type == Type.SEMAPHORE
                ? client.semaphore("k", 2).acquire(1, options)
                : lock.acquire(options);
    }

    private void hold(Type type, Way way, AcquireOptions options, Loss loss) throws Throwable {
        switch (way) {
            case THREAD -> {
                lock.lockWith(options);
                work.await();
                lock.unlock();
            }
            case CLOSED_GRANT, RELEASED_GRANT -> {
                LockGrant grant = acquire(type, options);
                work.await();
                Throwable first =
                        catchThrowable(way == Way.CLOSED_GRANT ? grant::close : grant::release);
                assertThat(catchThrowable(grant::close)).as("a second report").isNull();
                if (first != null) {
                    throw first;
                }
            }
            case RUN -> {
                if (type == Type.SEMAPHORE) {
                    client.semaphore("k", 2).run(work::await);
                } else {
                    lock.run(
                            () -> {
                                if (loss == Loss.TIME_LIMIT) {
                                    lock.extend(LIMIT);
                                }
                                work.await();
                            });
                }
            }
            case RUN_ASYNC -> runAsync(options);
            case LISTENER, LEADER_TASK -> throw new AssertionError(way);
        }
    }

    private void runAsync(AcquireOptions options) throws Throwable {
        CompletableFuture<Void> task = new CompletableFuture<>();
        CompletableFuture<Void> result = lock.runAsync(options, grant -> task);
        work.await();
        task.complete(null);
        CallPromise<Boolean> done = CallPromise.forThisThread(loop);
        result.whenComplete((value, thrown) -> done.complete(true));
        done.await(loop);
        throw failureOf(result);
    }

    private void assertLeaderIsTold(Way way, AcquireOptions options, Loss loss) throws Exception {
        List<String> told = new ArrayList<>();
        Candidate candidate;
        if (way == Way.LISTENER) {
            SimulatedCandidate listener = new SimulatedCandidate(client, options);
            listener.whenRevoked = () -> told.add("revoked");
            candidate = listener.campaign;
        } else {
            candidate =
                    client.election("k")
                            .lead(
                                    token -> {
                                        work.awaitInterrupt();
                                        told.add("interrupted");
                                    },
                                    options);
        }
        pass(Duration.ofMillis(500));
        assertThat(candidate.isLeader()).isTrue();
        assertThat(told).isEmpty();
        inflict(loss);
        assertThat(told).isNotEmpty();
        candidate.resignAsync();
        close(client);
        pass(LIMIT);
    }

    private void inflict(Loss loss) throws InterruptedException {
        switch (loss) {
            case CUT_OFF -> cluster.fallSilent();
            case EXPIRY -> server.expire(session());
            case TIME_LIMIT -> {}
            case FORCED_RELEASE -> server.forceRelease(lock.names().get(0), Duration.ZERO, "stuck");
            case RESTORE -> {
                cluster.wipe();
                cluster.answers(
                        Request.OpenSession.class,
                        new Response.Refused(ErrorCode.BUSY, Response.Refused.RESTORED));
            }
            case CLOSE -> closer.begin(client::close);
            case CLOSE_AT_ONCE -> closer.begin(() -> client.close(Duration.ZERO));
        }
        pass(TTL.plusSeconds(3));
    }

    private void pass(Duration time) {
        for (long end = loop.nanoTime() + time.toNanos(); loop.nanoTime() - end < 0; ) {
            loop.advance(STEP);
            loop.threads.tickAll();
        }
    }
}
