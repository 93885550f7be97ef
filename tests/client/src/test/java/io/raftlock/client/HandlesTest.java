package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What the handles of all kinds of lock tell about themselves and their holders. */
class HandlesTest extends ThreadedClient {

    private static List<Object> handles(RaftLockClient of, String name) {
        return List.of(
                of.lock(name),
                of.lockSet(name, "z"),
                of.readWriteLock(name),
                of.readWriteLock(name).readLock(),
                of.readWriteLock(name).writeLock(),
                of.semaphore(name, 2),
                of.semaphore(name, 3),
                of.latch(name, 2),
                of.striped(name, 4),
                of.striped(name, 4).get("key"),
                of.election(name));
    }

    @Test
    void equalNamesGiveEqualHandlesWithinOneClient() {
        List<Object> handles = handles(client, "a");
        assertThat(handles)
                .doesNotHaveDuplicates()
                .isEqualTo(handles(client, "a"))
                .hasSameHashCodeAs(handles(client, "a"))
                .doesNotContainAnyElementsOf(handles(client, "b"));
        assertThat(client.lockSet("a", "b")).isEqualTo(client.lockSet("b", "a"));
        NettyLoop otherLoop = new NettyLoop(new IoThreads(1));
        Platform platform = TestPlatform.of(otherLoop, new ScriptedCluster(otherLoop, 0), 2);
        try (RaftLockClient other = builder().endpoints(cluster.endpoints()).build(platform)) {
            assertThat(handles).doesNotContainAnyElementsOf(handles(other, "a"));
        }
    }

    @Test
    void eachReaderHasACurrentTokenUntilItReleases() {
        DistributedLock read = client.readWriteLock("k").readLock();
        LockGrant first = read.acquire();
        LockGrant second = read.acquire();
        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(client.validate("k", second.token())).isEqualTo(TokenStatus.CURRENT);
        second.release();
        assertThat(client.validate("k", second.token())).isEqualTo(TokenStatus.STALE);
        assertThat(client.validate("k", first.token())).isEqualTo(TokenStatus.CURRENT);
    }

    @Test
    void detailsTellReadersFromWriters() {
        DistributedReadWriteLock both = client.readWriteLock("k");
        both.writeLock().lock();
        both.readLock().lock();
        LockDetails details = client.details("k").orElseThrow();
        assertThat(details.holders())
                .map(details::modeOf)
                .containsExactly(HoldMode.EXCLUSIVE, HoldMode.SHARED);
    }

    @Test
    void aSemaphoreCountsThePermitsThatAreHeld() {
        DistributedSemaphore pool = client.semaphore("pool", 5);
        LockGrant two = pool.acquire(2);
        assertThat(pool.permitsInForce()).isEqualTo(5);
        assertThat(pool.availablePermits()).isEqualTo(3);
        two.release();
        lock.lock();
        assertThatThrownBy(client.semaphore("k", 5)::availablePermits)
                .satisfies(refusedWith(RefusalCode.WRONG_KIND));
    }
}
