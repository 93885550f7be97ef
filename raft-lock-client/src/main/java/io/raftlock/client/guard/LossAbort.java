package io.raftlock.client.guard;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.hold.Hold;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Ends a transaction as soon as one of its holds is lost, by aborting its connection. Owned by the
 * transaction's thread, except for the abort, which may block in the driver.
 */
final class LossAbort {
    private final Connection connection;
    private final TransactionMark mark;
    private final List<Hold> holds = new ArrayList<>(1);
    private final List<Runnable> registrations = new ArrayList<>(1);

    /** Keeps an abort from overlapping the commit, or the connection's return to its pool. */
    private final ReentrantLock lock = new ReentrantLock();

    private boolean isDisarmed;
    private volatile boolean hasAborted;
    private volatile @Nullable Statement running;

    /** What the abort has found just before it. */
    private volatile TransactionMark.Fate fate = TransactionMark.Fate.UNKNOWN;

    LossAbort(Connection connection, TransactionMark mark) {
        this.mark = mark;
        this.connection = connection;
    }

    void arm(Hold hold) {
        if (!holds.contains(hold)) {
            holds.add(hold);
            registrations.add(hold.work().begin(_ -> abort()));
        }
    }

    /** Waits for an abort that has begun, and prevents any other. */
    void disarm() {
        lock.lock();
        try {
            isDisarmed = true;
        } finally {
            lock.unlock();
        }
        registrations.forEach(Runnable::run);
        registrations.clear();
    }

    /** Names the statement that an abort must cancel first, or null when it has finished. */
    void setRunning(@Nullable Statement statement) {
        running = statement;
    }

    boolean hasAborted() {
        return hasAborted;
    }

    TransactionMark.Fate fate() {
        return fate;
    }

    /** Returns the exception for the first hold that is lost, or null. */
    @Nullable LockLostException loss() {
        for (Hold hold : holds) {
            LossReason reason = hold.lossReason();
            if (reason != null) {
                return hold.lostException(reason);
            }
        }
        return null;
    }

    private void abort() {
        lock.lock();
        try {
            if (!isDisarmed && !hasAborted) {
                hasAborted = true;
                Statement statement = running;
                Disconnect disconnect = new Disconnect(connection);
                // Afterwards, nobody can tell whether the work has committed by itself.
                Disconnect.briefly(
                                () -> {
                                    disconnect.cancel(statement);
                                    return mark.fate();
                                })
                        .ifPresent(found -> fate = found);
                disconnect.discard();
            }
        } finally {
            lock.unlock();
        }
    }
}
