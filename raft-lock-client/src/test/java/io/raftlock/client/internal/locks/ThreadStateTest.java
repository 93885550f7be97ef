package io.raftlock.client.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** What the client keeps for each thread does not pile up. */
class ThreadStateTest {
    @Test
    void aThreadThatEndsLeavesNoOwnerBehind() throws Exception {
        ThreadLocal<ThreadOwner> owners = ThreadOwner.perThread(new AtomicLong());
        WeakReference<ThreadOwner> left = inThread(() -> new WeakReference<>(owners.get()));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (left.get() != null && System.nanoTime() < deadline) {
            System.gc();
        }
        assertThat(left.get()).isNull();
    }

    @Test
    void whatAThreadNeverUnlocksIsForgottenInTheEnd() throws Exception {
        OwedUnlocks owed = new OwedUnlocks();
        for (int name = 0; name <= 1_000; name++) {
            owed.add(keyOf(name), 2, LossReason.SESSION_EXPIRED);
        }
        assertThat(owed.countUnlock(keyOf(0))).isNull();
        assertThat(owed.countUnlock(keyOf(1))).isEqualTo(LossReason.SESSION_EXPIRED);
        assertThat(owed.countUnlock(keyOf(1))).isEqualTo(LossReason.SESSION_EXPIRED);
        assertThat(owed.countUnlock(keyOf(1))).isNull();
        assertThat(inThread(() -> owed.reason(keyOf(2)))).as("of another thread").isNull();
    }

    private static LockKey keyOf(int number) {
        return new LockKey(new LockName("lock-" + number), LockMode.MUTEX);
    }

    private static <T> T inThread(Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task.get();
    }
}
