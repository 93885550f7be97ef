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
                    "the count of a latch must be from 1 to %s, not %s"
                            .formatted(LockMode.MAX_PERMITS, count));
        }
    }

    @Override
    public String name() {
        return lockName.value();
    }

    @Override
    public int countDown(int amount) {
        requirePositive(amount);
        return sendCountDown(amount, 0);
    }

    @Override
    public int countDown(int amount, Duration lifetime) {
        requirePositive(amount);
        return sendCountDown(amount, Durations.lifetimeMillis(lifetime));
    }

    private static void requirePositive(int amount) {
        if (amount < 1) {
            throw new IllegalArgumentException(
                    "a latch must be counted down by at least 1, not " + amount);
        }
    }

    @Override
    public boolean delete() {
        return commands.delete(lockName, LockMode.Kind.LATCH);
    }

    @Override
    public int remaining() {
        return sendCountDown(0, 0);
    }

    /**
     * Counts the latch down, and returns the remaining count. An amount of 0 subtracts nothing, and
     * is used to read the count.
     */
    private int sendCountDown(int amount, long lifetimeMillis) {
        Response response =
                commands.run(
                        lockName,
                        (session, requestNumber, answeredUpTo) ->
                                new Request.CountDown(
                                        session,
                                        requestNumber,
                                        answeredUpTo,
                                        lockName,
                                        count,
                                        amount,
                                        lifetimeMillis));
        return ((Response.Counted) response).remaining();
    }

    // A latch belongs to no session, so a waiter that loses its session continues in the next one.

    @Override
    public void await() throws InterruptedException {
        while (true) {
            try {
                gate.lockInterruptibly();
                releaseGate();
                return;
            } catch (SessionExpiredException lost) {
                // Retry in a new session.
            } catch (LockRefusedException refused) {
                rethrowUnlessOpen(refused);
                return;
            }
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
                rethrowUnlessOpen(refused);
                return true;
            }
        }
    }

    /**
     * Rethrows the refusal, unless a limit caused it and the latch is open. A quota or the memory
     * limit can make the cluster refuse a waiter, but the caller has no need to wait for an open
     * latch.
     */
    private void rethrowUnlessOpen(LockRefusedException refused) {
        if (refused.code() != RefusalCode.LIMIT_REACHED || remaining() > 0) {
            throw refused;
        }
    }

    private void releaseGate() {
        try {
            gate.unlock();
        } catch (LockLostException ended) {
            // Losing the gate lock is harmless: its grant proved that the latch is open.
            return;
        }
    }

    @Override
    public String toString() {
        return "DistributedLatch[%s, count %s]".formatted(lockName, count);
    }
}
