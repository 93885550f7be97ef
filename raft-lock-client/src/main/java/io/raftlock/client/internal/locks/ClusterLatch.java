package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.calls.Commands;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;

/**
 * A handle to a latch in the cluster.
 *
 * @param gate a lock that is granted to all callers once the latch is open
 */
record ClusterLatch(LockName lockName, int count, DistributedLock gate, Commands commands)
        implements DistributedLatch {

    /** Checks that the initial count is within bounds. */
    static void checkCount(int count) {
        if (count < 1 || count > LockMode.MAX_PERMITS) {
            throw new IllegalArgumentException(
                    "the count of a latch must be from 1 to %d, not %d"
                            .formatted(LockMode.MAX_PERMITS, count));
        }
    }

    @Override
    public String name() {
        return lockName.value();
    }

    @Override
    public int countDown(int by) {
        requirePositive(by);
        return sendCountDown(by);
    }

    @Override
    public int countDown(int by, Duration lifetime) {
        requirePositive(by);
        long lifetimeMillis = Durations.lifetimeMillis(lifetime);
        Response answer =
                commands.runWithLifetime(
                        lockName,
                        (session, number, answeredUpTo) ->
                                new Request.CountDownWithLifetime(
                                        session,
                                        number,
                                        answeredUpTo,
                                        lockName,
                                        count,
                                        by,
                                        lifetimeMillis));
        return ((Response.Counted) answer).remaining();
    }

    private static void requirePositive(int by) {
        if (by < 1) {
            throw new IllegalArgumentException(
                    "a latch must be counted down by at least 1, not " + by);
        }
    }

    @Override
    public boolean delete() {
        return commands.delete(lockName, LockMode.Kind.LATCH);
    }

    @Override
    public int remaining() {
        return sendCountDown(0);
    }

    private int sendCountDown(int by) {
        Response answer =
                commands.run(
                        lockName,
                        (session, number, answeredUpTo) ->
                                new Request.CountDown(
                                        session, number, answeredUpTo, lockName, count, by));
        return ((Response.Counted) answer).remaining();
    }

    // A latch belongs to no session, so a waiter that loses its session continues in the next one.

    @Override
    public void await() throws InterruptedException {
        while (!awaitInCurrentSession()) {
            // Retry in a new session.
        }
    }

    private boolean awaitInCurrentSession() throws InterruptedException {
        try {
            gate.lockInterruptibly();
            releaseGate();
            return true;
        } catch (SessionExpiredException lost) {
            return false;
        } catch (LockRefusedException refused) {
            requireOpenDespite(refused);
            return true;
        }
    }

    @Override
    public boolean await(Duration timeout) throws InterruptedException {
        long startNanos = commands.nanoTime();
        Duration remainingTime = timeout;
        while (true) {
            try {
                boolean isOpen = gate.tryLock(remainingTime, AcquireOptions.defaults());
                if (isOpen) {
                    releaseGate();
                }
                return isOpen;
            } catch (SessionExpiredException lost) {
                remainingTime = timeout.minusNanos(commands.nanoTime() - startNanos);
            } catch (LockRefusedException refused) {
                requireOpenDespite(refused);
                return true;
            }
        }
    }

    /**
     * Rethrows the refusal, unless a limit caused it and the latch is open. Quotas and the memory
     * limit apply to waits, and an open latch needs no wait.
     */
    private void requireOpenDespite(LockRefusedException refused) {
        if (refused.code() != RefusalCode.LIMIT_REACHED || remaining() > 0) {
            throw refused;
        }
    }

    private void releaseGate() {
        try {
            gate.unlock();
        } catch (LockLostException ended) {
            // The latch was open, and stays so.
            return;
        }
    }

    @Override
    public String toString() {
        return "DistributedLatch[%s, count %d]".formatted(lockName, count);
    }
}
