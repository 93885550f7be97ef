package io.raftlock.spring.boot;

import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.guard.LimitedTransaction;

import org.jspecify.annotations.Nullable;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A transaction of this thread, from its start until Spring has run its last callback. It records
 * what Spring does not tell: whether the database has ended it, and which guards it has passed.
 */
final class OpenTransaction implements TransactionSynchronization {
    private static final ThreadLocal<@Nullable OpenTransaction> INNERMOST = new ThreadLocal<>();

    final PlatformTransactionManager manager;

    /** All of the application's transaction managers. */
    final List<PlatformTransactionManager> managers;

    private final TransactionExecution execution;
    private final @Nullable OpenTransaction outer = innermost();
    private final boolean beganUnderLock = !Hold.running().isEmpty();
    private final List<TransactionExecution> savepoints = new ArrayList<>();
    private final List<Hold> guarded = new ArrayList<>();
    private final GuardedConnections connections;
    private InterruptibleWork.@Nullable Shield shield;

    /** What a locked method has thrown in this transaction. */
    private @Nullable Throwable methodFailure;

    /** The result of the checks before the commit, if they had to run early. */
    private @Nullable Runnable earlyVerdict;

    private boolean isSuspended;
    private boolean isCommitWanted;
    private boolean isCommitSent;
    private boolean hasEnded;
    private boolean isCommitted;
    private boolean isRolledBack;

    private OpenTransaction(
            PlatformTransactionManager manager,
            List<PlatformTransactionManager> managers,
            TransactionExecution execution) {
        this.manager = manager;
        this.managers = managers;
        this.execution = execution;
        this.connections = new GuardedConnections(manager);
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

    /**
     * Forgets a transaction whose callbacks have run.
     *
     * @param failure what its commit or rollback has thrown
     * @throws RuntimeException in place of that failure, if it only follows from a lost lock or the
     *     idle limit
     */
    @SuppressWarnings("ReferenceEquality") // a manager passes the same object to all callbacks
    static void forget(TransactionExecution execution, @Nullable Throwable failure) {
        OpenTransaction current = innermost();
        if (current == null || current.execution != execution) {
            return;
        }
        if (current.outer == null) {
            INNERMOST.remove();
        } else {
            INNERMOST.set(current.outer);
        }
        current.connections.finish(/* hasFailed= */ failure != null);
        if (failure != null && !current.isCommitSent) {
            Optional<RuntimeException> reason =
                    current.connections.explainDisconnect(
                            Objects.requireNonNullElse(current.methodFailure, failure));
            if (reason.isPresent()) {
                throw reason.get();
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

    boolean isCommitSent() {
        return isCommitSent;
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
        if (time != null && !execution.isReadOnly() && !connection.getAutoCommit()) {
            connections.of(connection).limit(time);
        }
    }

    /** Prepares a connection that is not in auto-commit mode for a guard. */
    LimitedTransaction beforeGuard(Connection connection, Hold hold) throws SQLException {
        limit(connection);
        hold.setGuardedConnections(connections);
        return connections.of(connection);
    }

    /**
     * Records that the hold has raised a fence. That does not count if a savepoint could undo it,
     * which the starter knows only of transactions that began under a lock.
     */
    void passedGuard(LimitedTransaction transaction, Hold hold) throws SQLException {
        if (beganUnderLock && savepoints.stream().allMatch(TransactionExecution::isCompleted)) {
            transaction.mark();
            if (!guarded.contains(hold)) {
                guarded.add(hold);
            }
        }
    }

    void methodFailed(Throwable failure) {
        methodFailure = failure;
    }

    /** Throws unless this may commit. */
    void checkBeforeCommit() {
        if (earlyVerdict == null) {
            checkMethods();
            connections.verify();
        } else {
            earlyVerdict.run();
        }
    }

    private void checkMethods() {
        try {
            CommitCheck.checkMethods();
        } catch (RuntimeException refusal) {
            connections.beforeRollback();
            throw refusal;
        }
    }

    /** Records that the commit follows, so that a failure may hide it. */
    void commitFollows() {
        isCommitSent = true;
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
    public void beforeCommit(boolean readOnly) {
        isCommitWanted = true;
    }

    /** The last callback that precedes every commit and every rollback. */
    @Override
    public void beforeCompletion() {
        shield = InterruptibleWork.shield();
        connections.disarm();
        if (!isCommitWanted) {
            connections.beforeRollback();
        }
        if (connections.mayBeReturnedAtCommit()) {
            earlyVerdict = checkAndRestore();
        }
    }

    /**
     * Restores the limits of connections that may return to their pool with the commit. Whatever
     * else needs the database comes first, while the limits still apply. Spring would only log an
     * exception here, so the result throws it.
     */
    private Runnable checkAndRestore() {
        RuntimeException refusal = null;
        try {
            if (isCommitWanted) {
                checkMethods();
                TransactionConnections.flush(manager);
                connections.verify();
            }
        } catch (RuntimeException failure) {
            refusal = failure;
        }
        Exception broken = connections.restore(/* areKept= */ false);
        if (refusal == null && broken != null) {
            refusal =
                    new DataAccessResourceFailureException(
                            "the transaction of a @Locked method cannot commit, because its connection has failed",
                            broken);
        }
        RuntimeException verdict = refusal;
        return () -> {
            if (verdict != null) {
                throw verdict;
            }
        };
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
        if (shield != null) {
            shield.close();
        }
    }

    private void end() {
        if (!hasEnded) {
            hasEnded = true;
            connections.disarm();
            connections.restore(/* areKept= */ true);
        }
    }
}
