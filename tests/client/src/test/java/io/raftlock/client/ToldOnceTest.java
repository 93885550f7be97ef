package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A thread that lost a lock is told so once, before it can take the lock anew. */
class ToldOnceTest extends SimulatedClient {

    /** The methods of {@link java.util.concurrent.locks.Lock} that take the lock. */
    enum Way {
        LOCK,
        LOCK_INTERRUPTIBLY,
        TRY_LOCK,
        TRY_LOCK_FOR_NO_TIME,
        TRY_LOCK_FOR_A_TIME;

        boolean take(DistributedLock lock) throws InterruptedException {
            return switch (this) {
                case LOCK -> {
                    lock.lock();
                    yield true;
                }
                case LOCK_INTERRUPTIBLY -> {
                    lock.lockInterruptibly();
                    yield true;
                }
                case TRY_LOCK -> lock.tryLock();
                case TRY_LOCK_FOR_NO_TIME -> lock.tryLock(0, TimeUnit.SECONDS);
                case TRY_LOCK_FOR_A_TIME -> lock.tryLock(1, TimeUnit.SECONDS);
            };
        }
    }

    private void lose() {
        server.expire(session());
        loop.advance(ROUND_TRIP);
        assertThat(client.sessionState()).isEqualTo(SessionState.LOST);
    }

    private void assertLost(Callable<?> call) {
        assertThatThrownBy(() -> thread.call(call))
                .cause()
                .satisfies(lostBy(LossReason.SESSION_EXPIRED));
    }

    private void assertUnlockIsLost() {
        assertLost(
                () -> {
                    lock.unlock();
                    return null;
                });
    }

    private void assertOwesNothing() {
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .hasCauseExactlyInstanceOf(IllegalMonitorStateException.class);
    }

    @ParameterizedTest
    @EnumSource
    void anInnerLockDoesNotTakeAnewWhatTheOuterBlockHasLost(Way way) throws Exception {
        thread.run(lock::lock);
        lose();
        long asked = cluster.count(Request.Acquire.class);
        assertLost(() -> way.take(lock));
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(asked);
        assertThat(server.isHeld("k")).isFalse();
        assertThat(thread.call(() -> way.take(lock))).as("the next time").isTrue();
        thread.run(lock::unlock);
        assertUnlockIsLost();
        assertOwesNothing();
    }

    @Test
    void eachUnlockOfALockThatWasHeldThriceThrowsAndTheFirstTells() throws Exception {
        for (int times = 0; times < 3; times++) {
            thread.run(lock::lock);
        }
        lose();
        assertUnlockIsLost();
        thread.run(lock::lock);
        assertThat(thread.call(lock::holdCount)).isEqualTo(1);
        thread.run(lock::unlock);
        assertUnlockIsLost();
        assertUnlockIsLost();
        assertOwesNothing();
    }

    @Test
    void whoUnlocksOnlyWhatItHoldsMayLockAgainAfterEachLoss() throws Exception {
        for (int round = 0; round < 3; round++) {
            thread.run(lock::lock);
            lose();
            thread.run(this::unlockIfHeld);
        }
        thread.run(lock::lock);
        thread.run(this::unlockIfHeld);
        assertFree("after the last round");
    }

    private void unlockIfHeld() {
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }

    @Test
    void aSecondLossIsToldToo() throws Exception {
        thread.run(lock::lock);
        lose();
        assertThat(thread.call(lock::holdCount)).isZero();
        thread.run(lock::lock);
        lose();
        assertLost(lock::tryLock);
        assertThat(thread.call(() -> lock.tryLock())).isTrue();
    }

    @Test
    void toAskForTheTokenTellsNothing() throws Exception {
        thread.run(lock::lock);
        lose();
        assertLost(lock::fencingToken);
        assertLost(lock::tryLock);
        assertLost(lock::fencingToken);
        assertUnlockIsLost();
        assertThatThrownBy(() -> thread.call(lock::fencingToken))
                .hasCauseExactlyInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void grantsAreNotRefusedForWhatTheThreadHasLost() throws Exception {
        thread.run(lock::lock);
        lose();
        LockGrant grant = thread.call(lock::acquire);
        assertThat(grant.isHeld()).isTrue();
        thread.run(grant::release);
        thread.call(() -> lock.tryAcquire(Duration.ofSeconds(1))).orElseThrow().releaseAsync();
        assertLost(lock::tryLock);
    }

    @Test
    void anInterruptLeavesTheLossToBeTold() throws Exception {
        thread.run(lock::lock);
        lose();
        FutureTask<Boolean> interrupted =
                thread.start(
                        () -> {
                            Thread.currentThread().interrupt();
                            return lock.tryLock(1, TimeUnit.SECONDS);
                        });
        assertThatThrownBy(interrupted::get).hasCauseInstanceOf(InterruptedException.class);
        assertLost(lock::tryLock);
    }

    /** As Spring Integration's leader election does: it leads while it can take the lock again. */
    @Test
    void whoKeepsTryingWhileItLeadsLearnsThatItDoesNotLeadAnyMore() throws Exception {
        assertThat(thread.call(this::leads)).isTrue();
        assertThat(thread.call(this::leads)).isTrue();
        cluster.fallSilent();
        loop.advance(TTL.plusSeconds(1));
        cluster.speakAgain();
        server.strangerLocks("k");
        server.strangerUnlocks("k");
        assertThatThrownBy(() -> thread.call(this::leads))
                .hasCauseInstanceOf(LockLostException.class);
    }

    private boolean leads() throws InterruptedException {
        boolean leads = lock.tryLock(1, TimeUnit.SECONDS);
        if (lock.holdCount() > 1) {
            lock.unlock();
        }
        return leads;
    }

    @Test
    void aThreadThatHeldTheLockOfAClosedClientIsToldThatItIsClosed() throws Exception {
        thread.run(lock::lock);
        close(client);
        assertThatThrownBy(() -> thread.run(lock::lock))
                .hasCauseExactlyInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .hasCauseInstanceOf(LockLostException.class);
    }
}
