package io.raftlock.maven.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.eclipse.aether.named.NamedLock;
import org.eclipse.aether.named.NamedLockKey;
import org.eclipse.aether.named.support.LockUpgradeNotSupportedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What Maven Resolver expects of named locks, between two builds on one real node. */
class RaftLockNamedLockFactoryIT {
    private static final String SECRET = "secret-of-this-test";

    private static ProcessCluster cluster;

    private final RaftLockNamedLockFactory build = new RaftLockNamedLockFactory();
    private final RaftLockNamedLockFactory other = new RaftLockNamedLockFactory();

    @BeforeAll
    static void startNode() {
        cluster =
                ProcessCluster.layOut(
                        Path.of("target", "named-locks"), 1, List.of("admin-secret: " + SECRET));
        cluster.start();
        setEndpoints(cluster.endpoints()[0]);
    }

    @AfterAll
    static void stopNode() {
        System.clearProperty(RaftLockNamedLockFactory.ENDPOINTS_PROPERTY);
        cluster.close();
    }

    @AfterEach
    void endBuilds() {
        build.shutdown();
        other.shutdown();
    }

    @Test
    void buildsShareALock() throws Exception {
        assertThat(lockShared(build, "shared")).isTrue();
        assertThat(lockShared(other, "shared")).isTrue();
    }

    @Test
    void anExclusiveLockExcludesOtherBuildsUntilItIsUnlocked() throws Exception {
        NamedLock lock = lock(build, "exclusive");
        assertThat(lock.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
        assertThat(isFree("exclusive")).isFalse();
        lock.unlock();
        assertThat(lockExclusively(other, "exclusive")).isTrue();
    }

    @Test
    void aSharedLockExcludesWriters() throws Exception {
        assertThat(lockShared(build, "read")).isTrue();
        long start = System.nanoTime();
        assertThat(lock(other, "read").lockExclusively(300, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(300_000_000L);
    }

    @Test
    void aThreadMayLockAgainAndOnlyItsLastUnlockReleases() throws Exception {
        NamedLock outer = lock(build, "reentrant");
        NamedLock inner = lock(build, "reentrant");
        assertThat(outer.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
        assertThat(inner.lockExclusively(0, TimeUnit.MINUTES)).isTrue();
        assertThat(inner.lockShared(0, TimeUnit.MINUTES)).isTrue();
        inner.unlock();
        inner.unlock();
        assertThat(isFree("reentrant")).isFalse();
        outer.unlock();
        assertThat(lockExclusively(other, "reentrant")).isTrue();
    }

    @Test
    void threadsOfOneBuildExcludeEachOther() throws Exception {
        assertThat(lockExclusively(build, "threads")).isTrue();
        boolean isLocked =
                CompletableFuture.supplyAsync(
                                () -> {
                                    try {
                                        return lock(build, "threads")
                                                .lockShared(100, TimeUnit.MILLISECONDS);
                                    } catch (InterruptedException e) {
                                        throw new IllegalStateException(e);
                                    }
                                })
                        .get(1, TimeUnit.MINUTES);
        assertThat(isLocked).isFalse();
    }

    @Test
    void aSharedLockIsNotUpgraded() throws Exception {
        NamedLock lock = lock(build, "upgrade");
        assertThat(lock.lockShared(1, TimeUnit.MINUTES)).isTrue();
        assertThatThrownBy(() -> lock.lockExclusively(1, TimeUnit.MINUTES))
                .isInstanceOf(LockUpgradeNotSupportedException.class)
                .hasMessageContaining("name='upgrade'");
        lock.unlock();
        assertThat(lockExclusively(other, "upgrade")).isTrue();
    }

    @Test
    void anInterruptEndsTheWaitAndLeavesNothingHeld() throws Exception {
        assertThat(lockExclusively(other, "interrupt-2")).isTrue();
        NamedLock both = lock(build, "interrupt-1", "interrupt-2");
        Thread waiter = Thread.currentThread();
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(waiter::interrupt);
        assertThatThrownBy(() -> both.lockExclusively(1, TimeUnit.MINUTES))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(lockExclusively(other, "interrupt-1")).isTrue();
    }

    @Test
    void equalNamesGiveEqualLocks() {
        assertThat(lock(build, "a", "b"))
                .isEqualTo(lock(build, "b", "a"))
                .hasSameHashCodeAs(lock(build, "b", "a"))
                .isNotEqualTo(lock(build, "a"))
                .isNotEqualTo(lock(other, "a", "b"));
    }

    @Test
    void onlyTheThreadThatLockedCanUnlock() {
        assertThatThrownBy(lock(build, "never locked")::unlock)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("\"never locked\"");
    }

    @Test
    void severalLocksAreTakenTogetherOrNotAtAll() throws Exception {
        NamedLock taken = lock(other, "set-2");
        assertThat(taken.lockShared(1, TimeUnit.MINUTES)).isTrue();
        NamedLock set = lock(build, "set-3", "set-1", "set-2");
        assertThat(set.lockExclusively(200, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(lockExclusively(other, "set-1")).isTrue();
        assertThat(lockExclusively(other, "set-3")).isTrue();
        other.shutdown();
        assertThat(set.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void buildsThatNameTheSameLocksInAnotherOrderDoNotBlockEachOther() throws Exception {
        CompletableFuture<Void> one =
                CompletableFuture.runAsync(() -> lockOften(build, "order-1", "order-2", "order-3"));
        CompletableFuture<Void> two =
                CompletableFuture.runAsync(() -> lockOften(other, "order-3", "order-2", "order-1"));
        CompletableFuture.allOf(one, two).get(2, TimeUnit.MINUTES);
    }

    private static void lockOften(RaftLockNamedLockFactory build, String... names) {
        try (NamedLock lock = lock(build, names)) {
            for (int i = 0; i < 100; i++) {
                assertThat(lock.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
                lock.unlock();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void namesMayBeLongAndHaveAnyCharacters() throws Exception {
        String longName = "artifact:".repeat(100);
        for (String name : List.of(longName, "line\nbreak")) {
            assertThat(lockExclusively(build, name)).isTrue();
            assertThat(isFree(name)).isFalse();
            assertThat(lockExclusively(other, name + "2")).isTrue();
        }
    }

    @Test
    void resolver19AsksForTheSameLocksByName() throws Exception {
        NamedLock lock = build.getLock("by name");
        assertThat(lock.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
        assertThat(isFree("by name")).isFalse();
    }

    @Test
    void theEndOfABuildReleasesItsLocks() throws Exception {
        assertThat(lockExclusively(build, "end")).isTrue();
        build.shutdown();
        assertThat(lockExclusively(other, "end")).isTrue();
    }

    @Test
    void theEndOfABuildWaitsForItsOtherThreads() throws Exception {
        NamedLock lock = lock(build, "working");
        assertThat(lock.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
        CompletableFuture<Void> shutdown = CompletableFuture.runAsync(build::shutdown);

        assertThat(lock(other, "working").lockShared(500, TimeUnit.MILLISECONDS)).isFalse();
        lock.unlock();
        shutdown.join();
        assertThat(lockExclusively(other, "working")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastUnlockReportsALossOnceAndLeavesNothingHeld(boolean isExclusive) throws Exception {
        NamedLock kept = lock(build, "kept");
        NamedLock lost = lock(build, "lost");
        assertThat(kept.lockExclusively(1, TimeUnit.MINUTES)).isTrue();
        assertThat(isExclusive ? lockExclusively(build, "lost") : lockShared(build, "lost"))
                .isTrue();
        releaseByForce("maven/lost");
        assertThat(lockExclusively(other, "lost")).isTrue();

        lost.unlock();
        assertThatThrownBy(kept::unlock)
                .hasCauseInstanceOf(LockLostException.class)
                .hasMessageContainingAll("run this build again", "maven/lost");

        assertThat(lockExclusively(build, "kept")).isTrue();
        kept.unlock();
        assertThat(lockExclusively(other, "kept")).isTrue();
    }

    private static void releaseByForce(String name) {
        try (RaftLockClient client =
                RaftLockClient.builder().endpoints(cluster.endpoints()).build()) {
            long token =
                    client.details(name)
                            .orElseThrow()
                            .holders()
                            .get(0)
                            .token()
                            .orElseThrow()
                            .value();
            Response unused =
                    new ClusterOperator(List.of(cluster.endpoints()), SECRET)
                            .askLeader(
                                    new Request.ForceRelease(
                                            SECRET, new LockName(name), token, 0, ""));
        }
    }

    /** On a busy machine, a new JVM takes that long for its first TLS connection. */
    @Test
    void aBuildOutlastsAFirstConnectionOfSevenSeconds() throws Exception {
        NodeProcess node = cluster.nodes().get(0);
        node.pause();
        CompletableFuture<Void> resumed =
                CompletableFuture.runAsync(
                        node::resume, CompletableFuture.delayedExecutor(7, TimeUnit.SECONDS));
        try {
            assertThat(lock(build, "slow").lockShared(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            resumed.join();
        }
    }

    @Test
    void aClusterThatIsAwayIsReportedHoweverLongTheWait() {
        String unused = "127.0.0.1:" + new LoopbackPorts().next();
        setEndpoints(unused);
        try {
            assertThatThrownBy(() -> lock(build, "a").lockShared(50, TimeUnit.MILLISECONDS))
                    .isInstanceOf(ClusterUnavailableException.class);
            assertThatThrownBy(() -> lock(build, "a", "b").lockShared(10, TimeUnit.MINUTES))
                    .isInstanceOf(ClusterUnavailableException.class)
                    .hasMessageContaining(unused);
        } finally {
            setEndpoints(cluster.endpoints()[0]);
        }
    }

    @Test
    void missingEndpointsAreReported() {
        setEndpoints("");
        try {
            assertThatThrownBy(() -> lock(build, "a").lockShared(1, TimeUnit.MINUTES))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageStartingWith("raft-lock.endpoints is not set");
        } finally {
            setEndpoints(cluster.endpoints()[0]);
        }
    }

    private static void setEndpoints(String endpoints) {
        System.setProperty(RaftLockNamedLockFactory.ENDPOINTS_PROPERTY, endpoints);
    }

    private static NamedLock lock(RaftLockNamedLockFactory build, String... names) {
        return build.getLock(Stream.of(names).map(NamedLockKey::of).toList());
    }

    private static boolean lockShared(RaftLockNamedLockFactory build, String name)
            throws InterruptedException {
        return lock(build, name).lockShared(1, TimeUnit.MINUTES);
    }

    private static boolean lockExclusively(RaftLockNamedLockFactory build, String name)
            throws InterruptedException {
        return lock(build, name).lockExclusively(1, TimeUnit.MINUTES);
    }

    /** Whether the other build can take the lock at once; it keeps it then. */
    private boolean isFree(String name) throws InterruptedException {
        return lock(other, name).lockShared(100, TimeUnit.MILLISECONDS);
    }
}
