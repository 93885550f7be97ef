package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LockUser;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.TokenStatus;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Locks that stay with their clients, and locks that an operator frees, on real nodes. */
class CachedLocksIT {
    private static final String SECRET = "the-secret-of-the-cached-locks-test";
    private static final Duration HOUR = Duration.ofHours(1);

    private static ProcessCluster cluster;

    private final RaftLockClient a = client();
    private final RaftLockClient b = client();

    @BeforeAll
    static void startCluster(@TempDir Path folder) {
        cluster = ProcessCluster.layOut(folder, 3, List.of("admin-secret: " + SECRET));
        cluster.start();
        cluster.awaitLeader(Patience.LONG);
        try (RaftLockClient first = client()) {
            Await.until(
                    "the nodes agree on a format with cached locks",
                    Patience.LONG,
                    () -> {
                        use(first, "first");
                        return first.describe("first").isPresent();
                    });
        }
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeClients() {
        a.close();
        b.close();
    }

    private static RaftLockClient client() {
        return RaftLockClient.builder()
                .endpoints(cluster.endpoints())
                .sessionTtl(Duration.ofMinutes(1))
                .requestTimeout(Patience.LONG)
                .cacheFor(HOUR)
                .build();
    }

    private static FencingToken use(RaftLockClient client, String name) {
        try (LockGrant grant = client.lock(name).tryAcquire(Patience.LONG).orElseThrow()) {
            return grant.token();
        }
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Patience.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private static CompletableFuture<Void> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    private void awaitWaiter(String name) {
        Await.until(
                "somebody waits for " + name,
                Patience.LONG,
                () -> b.describe(name).orElseThrow().waiters() == 1);
    }

    @Test
    void manyUsesAreOneHoldWhoseTokensAreCurrentUntilItPassesOn() {
        List<FencingToken> tokens = Stream.generate(() -> use(a, "many")).limit(20_000).toList();
        FencingToken last = tokens.get(tokens.size() - 1);
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        LockInfo info = b.describe("many").orElseThrow();
        assertThat(info.isCached()).isTrue();
        assertThat(info.token()).isEqualTo(tokens.get(0));
        assertThat(b.details("many").orElseThrow().holders())
                .singleElement()
                .matches(LockUser::isCached);
        assertThat(b.validate("many", last)).isEqualTo(TokenStatus.CURRENT);
        assertThat(use(b, "many")).isGreaterThan(last);
        assertThat(b.validate("many", last)).isEqualTo(TokenStatus.STALE);
    }

    @Test
    void aTryGetsACachedLockUnlessItIsInUse() {
        use(a, "tried");
        LockGrant got = b.lock("tried").tryAcquire(Duration.ZERO).orElseThrow();
        assertThat(a.lock("tried").tryAcquire(Duration.ZERO)).isEmpty();
        assertThat(got.isHeld()).isTrue();
    }

    @Test
    void threadsOfTwoClientsExcludeEachOther() throws Exception {
        List<FencingToken> tokens = new ArrayList<>();
        List<CompletableFuture<Void>> threads =
                Stream.of(a, a, b)
                        .map(client -> client.lock("shared"))
                        .map(
                                lock ->
                                        inThread(
                                                () -> {
                                                    for (int use = 0; use < 100; use++) {
                                                        lock.run(
                                                                () ->
                                                                        tokens.add(
                                                                                lock
                                                                                        .fencingToken()));
                                                    }
                                                }))
                        .toList();
        for (CompletableFuture<Void> thread : threads) {
            await(thread);
        }
        assertThat(tokens).hasSize(300).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aNewLeaderRecallsTheLock() throws Exception {
        use(a, "failover");
        NodeProcess leader = cluster.awaitLeader(Patience.LONG);
        leader.kill();
        FencingToken meanwhile = use(a, "failover");
        assertThat(use(b, "failover")).isGreaterThan(meanwhile);
        leader.start();
        cluster.awaitAgreement();
    }

    @Test
    void cachedLocksInUseCanDeadlock() throws Exception {
        use(a, "left");
        use(b, "right");
        a.lock("left").lock();
        CompletableFuture<Void> other =
                inThread(() -> b.lock("right").run(() -> b.lock("left").run(() -> {})));
        awaitWaiter("left");
        assertThatThrownBy(a.lock("right")::lock)
                .isInstanceOfSatisfying(
                        LockRefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(RefusalCode.DEADLOCK));
        a.lock("left").unlock();
        await(other);
    }

    @Test
    void theFirstUserWaitsForALaterOneLikeAnybodyElse() throws Exception {
        DistributedLock lock = a.lock("again");
        lock.run(() -> {});
        LockGrant later = lock.acquire();
        CompletableFuture<Void> released =
                inThread(
                        () -> {
                            try (later) {
                                awaitWaiter("again");
                            }
                        });
        assertThat(lock.call(lock::fencingToken)).isGreaterThan(later.token());
        await(released);
    }

    @Test
    void aUseCanBeExtendedAndDetached() {
        use(a, "moved");
        LockGrant use = a.lock("moved").acquire();
        use.extend(HOUR);
        assertThat(b.validate("moved", use.token())).isEqualTo(TokenStatus.CURRENT);
        assertThat(b.takeUp(use.detach(HOUR)).orElseThrow().token()).isGreaterThan(use.token());
    }

    @Test
    void aForcedHolderHearsItFirstWhetherItCachesOrNot() throws Exception {
        for (Duration cacheTime : List.of(Duration.ZERO, HOUR)) {
            String name = "hung/" + cacheTime;
            LockGrant hung = a.lock(name).acquire(AcquireOptions.defaults().cacheFor(cacheTime));
            CompletableFuture<Boolean> overlaps =
                    b.lock(name).acquireAsync().thenApply(next -> hung.isHeld());
            try (NodeConnection operator = cluster.awaitLeader(Patience.LONG).connect()) {
                assertThat(
                                operator.call(
                                        new Request.ForceRelease(
                                                SECRET,
                                                new LockName(name),
                                                hung.token().value(),
                                                2_000,
                                                "it hangs")))
                        .isNotInstanceOf(Response.Refused.class);
            }
            assertThat(await(hung.releaseRequested())).isEqualTo("it hangs");
            assertThat(await(hung.lost())).isEqualTo(LossReason.FORCED);
            assertThat(await(overlaps)).isFalse();
        }
    }
}
