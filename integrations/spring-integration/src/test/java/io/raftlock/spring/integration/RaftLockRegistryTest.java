package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;

import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.DistributedLock;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The registry for Spring Integration 7. */
class RaftLockRegistryTest extends TwoRegistries {
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void aLockExcludesOtherProgramsUntilItsLastUnlock() {
        DistributedLock lock = registry.obtain(key);
        lock.lock();
        assertThat(registry.obtain(key).tryLock()).as("reentrant").isTrue();
        lock.unlock();
        assertThat(elsewhere.obtain(key).tryLock()).isFalse();
        lock.unlock();
        assertThat(elsewhere.obtain(key).tryLock()).isTrue();
        elsewhere.obtain(key).unlock();
    }

    @Test
    void aLockWithATimeToLiveEndsByItself() throws InterruptedException {
        DistributedLock lock = registry.obtain(key);
        lock.lock(SHORT);
        DistributedLock next = elsewhere.obtain(key);
        assertThat(next.tryLock(LONG, LONG)).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        next.unlock();
    }

    @Test
    void aRenewedLockHasANewTimeToLive() throws InterruptedException {
        DistributedLock lock = registry.obtain(key);
        assertThat(lock.tryLock(Duration.ZERO, LONG)).isTrue();
        registry.renewLock(key, SHORT);
        assertThat(elsewhere.obtain(key).tryLock(LONG, LONG)).isTrue();
        elsewhere.obtain(key).unlock();
        assertThatThrownBy(() -> registry.renewLock(key)).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void aLockThatIsRenewedWithoutATimeDoesNotEnd() throws InterruptedException {
        DistributedLock lock = registry.obtain(key);
        lock.lock(SHORT);
        registry.renewLock(key);
        assertThat(elsewhere.obtain(key).tryLock(3, TimeUnit.SECONDS)).isFalse();
        lock.unlock();
    }

    @Test
    void onlyTheHolderCanRenewALock() {
        elsewhere.obtain(key).lock();
        assertThatThrownBy(() -> registry.renewLock(key))
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("does not hold the lock \"test/%s\"", key);
        elsewhere.obtain(key).unlock();
    }

    @Test
    void aLockCanBeUsedAfterUnusedOnesWereExpired() {
        DistributedLock lock = registry.obtain(key);
        registry.expireUnusedOlderThan(0);
        lock.lock();
        registry.expireUnusedOlderThan(0);
        assertThat(elsewhere.obtain(key).tryLock()).isFalse();
        assertThatNoException().isThrownBy(lock::unlock);
    }

    @Test
    void registriesWithOtherPrefixesHaveOtherLocks() {
        here.lock("test/" + key).lock();
        assertThat(new RaftLockRegistry(there).obtain("test/" + key).tryLock()).isFalse();
        DistributedLock other = new RaftLockRegistry(there, "other/").obtain(key);
        assertThat(other.tryLock()).isTrue();
        other.unlock();
        here.lock("test/" + key).unlock();
    }

    @Test
    void keysThatCouldBeTakenForOthersAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain(42L))
                .withMessage("the key of a lock must be a String, but was of class java.lang.Long");
        assertThatThrownBy(() -> registry.obtain("x".repeat(508)))
                .isInstanceOf(LockRefusedException.class)
                .hasMessageContaining("at most 512 bytes");
    }
}
