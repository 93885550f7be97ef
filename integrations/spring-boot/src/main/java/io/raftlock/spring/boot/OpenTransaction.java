package io.raftlock.spring.boot;

import io.raftlock.client.guard.LimitedTransaction;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * A transaction of this thread, from its start until Spring has run its last callback. It records
 * what Spring does not tell: whether the database has ended it, and which guards it has passed.
 */
final class OpenTransaction implements TransactionSynchronization {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTransaction.class);
    private static final ThreadLocal<@Nullable OpenTransaction> INNERMOST = new ThreadLocal<>();

    final PlatformTransactionManager manager;

    /** All of the application's transaction managers. */
    final List<PlatformTransactionManager> managers;

    private final TransactionExecution execution;
    private final @Nullable OpenTransaction outer = innermost();
    private final boolean beganUnderLock = !Hold.running().isEmpty();
    private final List<TransactionExecution> savepoints = new ArrayList<>();
    private final List<Hold> guarded = new ArrayList<>();
    private final IdentityHashMap<Connection, Limits> connections = new IdentityHashMap<>(1);
    private boolean isSuspended;
    private boolean hasEnded;
    private boolean isCommitted;
    private boolean isRolledBack;

    private static final class Limits {
        final LimitedTransaction transaction;
        @Nullable Duration time;

        Limits(Connection connection) throws SQLException {
            transaction = new LimitedTransaction(connection);
        }
    }

    private OpenTransaction(
            PlatformTransactionManager manager,
            List<PlatformTransactionManager> managers,
            TransactionExecution execution) {
        this.manager = manager;
        this.managers = managers;
        this.execution = execution;
    }

    /** Records that the manager has begun a transaction, or set a savepoint for a nested one. */
    static void begin(
            PlatformTransactionManager manager,
            List<PlatformTransactionManager> managers,
            TransactionExecution execution) {
        OpenTransaction current = active();
        if (!execution.isNewTransaction()) {
            if (current != null) {
                current.savepoints.removeIf(TransactionExecution::isCompleted);
                current.savepoints.add(execution);
            }
        } else if (TransactionSynchronizationManager.isSynchronizationActive()) {
            OpenTransaction begun = new OpenTransaction(manager, managers, execution);
            TransactionSynchronizationManager.registerSynchronization(begun);
            INNERMOST.set(begun);
        }
    }

    /** Forgets a transaction whose callbacks have run. */
    @SuppressWarnings("ReferenceEquality") // a manager passes the same object to all callbacks
    static void forget(TransactionExecution execution) {
        OpenTransaction current = innermost();
        if (current != null && current.execution == execution) {
            if (current.outer == null) {
                INNERMOST.remove();
            } else {
                INNERMOST.set(current.outer);
            }
        }
    }

    /** Skips those that a failing manager or listener has completed without telling. */
    private static @Nullable OpenTransaction innermost() {
        OpenTransaction found = INNERMOST.get();
        while (found != null && found.execution.isCompleted()) {
            found = found.outer;
        }
        return found;
    }

    /** Returns the transaction in which a statement would run now. */
    static @Nullable OpenTransaction active() {
        OpenTransaction found = innermost();
        return found == null || found.isSuspended || found.hasEnded ? null : found;
    }

    /** Returns the ended transaction whose callbacks this thread is running. */
    static @Nullable OpenTransaction ended() {
        OpenTransaction found = innermost();
        return found != null && found.hasEnded ? found : null;
    }

    boolean isCommitted() {
        return isCommitted;
    }

    /** Returns the manager's own record of this, unless a failure has left the outcome unknown. */
    @Nullable Object settledState() {
        return (isCommitted || isRolledBack) && execution instanceof DefaultTransactionStatus status
                ? status.getTransaction()
                : null;
    }

    /** Has the database end this transaction once it has been idle for longer than a hold lasts. */
    void limit(Connection connection) throws SQLException {
        Duration time = Hold.shortestTimeLimit();
        // A read-only transaction blocks nobody, and may be on a standby, which has no ids for it.
        if (time == null || execution.isReadOnly() || connection.getAutoCommit()) {
            return;
        }
        Limits limits = limitsOf(connection);
        if (limits.time == null || time.compareTo(limits.time) < 0) {
            // Or the earlier limits would be taken for the connection's own settings.
            limits.transaction.close();
            limits.transaction.limit(time);
            limits.time = time;
        }
    }

    /**
     * Records that the hold has raised a fence. That does not count if a savepoint could undo it,
     * which the starter knows only of transactions that began under a lock.
     */
    void passedGuard(Connection connection, Hold hold) throws SQLException {
        if (beganUnderLock
                && savepoints.stream().allMatch(TransactionExecution::isCompleted)
                && !connection.getAutoCommit()) {
            limitsOf(connection).transaction.mark();
            if (!guarded.contains(hold)) {
                guarded.add(hold);
            }
        }
    }

    private Limits limitsOf(Connection connection) throws SQLException {
        Limits limits = connections.get(connection);
        if (limits == null) {
            limits = new Limits(connection);
            connections.put(connection, limits);
        }
        return limits;
    }

    /** Throws if a commit would not store the work that followed the guard, or not only that. */
    void verify() {
        try {
            for (Limits limits : connections.values()) {
                limits.transaction.verify();
            }
        } catch (SQLException failure) {
            // After a TransactionException, Spring would not roll back.
            throw new DataAccessResourceFailureException(
                    "the transaction of a @Locked method cannot commit, because the database has ended it: do not ignore SQL errors in it",
                    failure);
        }
    }

    /** Returns whether this has committed behind a fence of the hold's lock. */
    boolean hasCommittedGuarded(Hold hold) {
        return isCommitted
                && guarded.stream()
                        .anyMatch(h -> h.request().names().equals(hold.request().names()));
    }

    /** Ahead of the application's callbacks, which may call locked methods. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        isSuspended = true;
    }

    @Override
    public void resume() {
        isSuspended = false;
    }

    @Override
    public void afterCommit() {
        isCommitted = true;
        end();
    }

    @Override
    public void afterCompletion(int status) {
        isRolledBack = status == STATUS_ROLLED_BACK;
        end();
    }

    private void end() {
        hasEnded = true;
        for (Limits limits : connections.values()) {
            try {
                limits.transaction.close();
            } catch (SQLException | RuntimeException failure) {
                LOG.warn(
                        "closed a connection whose limits could not be restored: {}",
                        failure.toString());
            }
        }
        connections.clear();
    }
}
