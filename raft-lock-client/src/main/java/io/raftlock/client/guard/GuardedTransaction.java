package io.raftlock.client.guard;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

import javax.sql.DataSource;

/** The part of {@link TableGuard#call} that runs under the lock, on the caller's thread. */
final class GuardedTransaction {
    private static final ClientLog LOG = new ClientLog(GuardedTransaction.class);

    private static final String ACTIVE_TRANSACTION = "25001";

    private interface Step {
        void run() throws SQLException;
    }

    /** A step that runs at the end of a {@code try} block. */
    private interface Cleanup extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    private final TableGuard guard;
    private final DistributedLock lock;
    private final @Nullable Duration timeLimit;

    /** Open from the end of the work until the connection has been returned. */
    private InterruptibleWork.@Nullable Shield shield;

    private boolean isCommitted;

    GuardedTransaction(TableGuard guard, DistributedLock lock, @Nullable Duration timeLimit) {
        this.guard = guard;
        this.lock = lock;
        this.timeLimit = timeLimit;
    }

    /** Runs the transaction, and releases the lock. */
    @SuppressWarnings("try") // the cleanups are used only for their close()
    <T extends @Nullable Object> T call(DataSource dataSource, TableGuard.SqlFunction<T> work)
            throws SQLException {
        try (Cleanup unlock = cleanup("release the lock", lock::unlock);
                InterruptibleWork job = InterruptibleWork.under(lock);
                Cleanup unshield = this::closeShield) {
            FencingToken token = lock.fencingToken();
            requireExclusiveHold(token);
            Connection connection = connect(dataSource);
            try (Cleanup close = cleanup("close the connection", connection::close)) {
                requireHeldAfterPool(null);
                LimitedTransaction transaction = new LimitedTransaction(connection);
                try (Cleanup discard = transaction::discardIfLost;
                        Cleanup restore =
                                cleanup("restore the connection's limits", transaction::close)) {
                    // First, because even turning auto-commit off may wait for the database.
                    limitResponses(transaction);
                    return inTransaction(connection, transaction, token, work);
                }
            }
        }
    }

    private void openShield() {
        if (shield == null) {
            shield = InterruptibleWork.shield();
        }
    }

    private void closeShield() {
        if (shield != null) {
            shield.close();
        }
    }

    private void limitResponses(LimitedTransaction transaction) throws SQLException {
        transaction
                .limits()
                .limitResponses(
                        Objects.requireNonNullElse(timeLimit, LimitedTransaction.FENCE_WAIT));
    }

    private void requireExclusiveHold(FencingToken token) {
        if (IssuedTokens.find(token).filter(hold -> !hold.isExclusive()).isPresent()) {
            throw new IllegalArgumentException(
                    "a guard cannot protect writes under \"%s\", which has several holders at once: use an exclusive lock or a write lock"
                            .formatted(lock.name()));
        }
    }

    private Connection connect(DataSource dataSource) throws SQLException {
        try {
            return dataSource.getConnection();
        } catch (SQLException failure) {
            requireHeldAfterPool(failure);
            throw failure;
        }
    }

    private void requireHeldAfterPool(@Nullable SQLException failure) {
        try {
            FencingToken _ = lock.fencingToken();
        } catch (LockLostException lost) {
            LockLostException explained =
                    ApiAccess.get()
                            .lockLost(
                                    lost.reason(),
                                    "the lock \"%s\" was lost (%s) while the call waited for a connection, so the work has not run%s"
                                            .formatted(
                                                    lock.name(),
                                                    lost.reason(),
                                                    lost.reason() == LossReason.MAX_HOLD_REACHED
                                                            ? ": enlarge the pool, or raise the time limit"
                                                            : ""));
            if (failure != null) {
                explained.addSuppressed(failure);
            }
            throw explained;
        }
    }

    private void requireHeld(FencingToken token) {
        if (!lock.fencingToken().equals(token)) {
            throw new IllegalStateException(
                    "the work of a guarded transaction must not release its lock \"%s\""
                            .formatted(lock.name()));
        }
    }

    @SuppressWarnings("try") // the cleanup is used only for its close()
    private <T extends @Nullable Object> T inTransaction(
            Connection connection,
            LimitedTransaction transaction,
            FencingToken token,
            TableGuard.SqlFunction<T> work)
            throws SQLException {
        List<LockFence> fences = guard.fences(connection, lock.names(), token);
        WorkConnection view = new WorkConnection(connection, transaction, token);
        boolean wasAutoCommit = connection.getAutoCommit();
        if (!wasAutoCommit) {
            requireNoTransaction(connection);
        }
        connection.setAutoCommit(false);
        try (Cleanup end =
                cleanup("restore auto-commit", () -> end(connection, transaction, wasAutoCommit))) {
            T result;
            try {
                begin(transaction, fences, token);
                result = view.run(work);
                prepareCommit(transaction, fences, token);
            } catch (Exception failure) {
                prepareRollback(transaction);
                new FailedWork(transaction, view, lock.name()).throwIfMisleading(failure);
                throw failure;
            }
            commit(connection);
            return result;
        }
    }

    /**
     * Refuses a connection whose transaction has begun: its snapshot may predate the lock, and its
     * changes are somebody else's to commit. JDBC has no call that tells.
     */
    private static void requireNoTransaction(Connection connection) throws SQLException {
        Product product = Product.of(connection);
        try {
            if (product == Product.POSTGRESQL) {
                connection.setReadOnly(connection.isReadOnly());
            } else if (product.isMySqlFamily()) {
                Sql.execute(connection, "SET TRANSACTION READ WRITE");
            } else if (Sql.query(connection, TransactionMark.H2_ID) != null) {
                throw alreadyInTransaction(null);
            }
        } catch (SQLException failure) {
            if (ACTIVE_TRANSACTION.equals(failure.getSQLState())) {
                throw alreadyInTransaction(failure);
            }
            throw failure;
        }
        // There is nothing to commit, but a connection that belongs to a JTA transaction objects.
        connection.commit();
    }

    private static IllegalStateException alreadyInTransaction(@Nullable SQLException cause) {
        return new IllegalStateException(
                "the data source returned a connection that is already in a transaction: call this outside any transaction, and have the pool commit its own setup and test queries",
                cause);
    }

    private void begin(LimitedTransaction transaction, List<LockFence> fences, FencingToken token)
            throws SQLException {
        transaction.abortOnLoss(token);
        if (timeLimit != null) {
            transaction.limit(timeLimit);
        } else if (guard.endsFrozenTransactions()) {
            transaction.limitIdleTime(token);
        }
        long startNanos = System.nanoTime();
        boolean _ = transaction.awaitFence(_ -> raise(fences, startNanos), /* isFirst= */ true);
        transaction.mark(fences.getFirst().transactionId());
        requireHeld(token);
        if (timeLimit != null) {
            makeUpForWaiting(token, timeLimit);
        } else {
            // The work's statements may take any time.
            transaction.limits().restoreResponses();
        }
    }

    private static boolean raise(List<LockFence> fences, long startNanos) throws SQLException {
        for (LockFence fence : fences) {
            long waitedNanos = System.nanoTime() - startNanos;
            fence.raiseWithin(LimitedTransaction.FENCE_WAIT.minusNanos(waitedNanos));
        }
        return true;
    }

    /** Restarts the time limit if the pool or a frozen predecessor has taken much of it. */
    private void makeUpForWaiting(FencingToken token, Duration limit) {
        Duration used = limit.minus(IssuedTokens.timeLeft(token).orElse(limit));
        if (LimitedTransaction.isWorthRestart(used, limit)) {
            lock.extend(limit);
        }
    }

    private void prepareCommit(
            LimitedTransaction transaction, List<LockFence> fences, FencingToken token)
            throws SQLException {
        openShield();
        transaction.disarm();
        requireHeld(token);
        limitResponses(transaction);
        if (fences.size() > 1 || !fences.getFirst().isRaisedInSameTransaction()) {
            transaction.verify();
            for (LockFence fence : fences) {
                fence.requireRaised();
            }
        }
        requireHeld(token);
    }

    private void prepareRollback(LimitedTransaction transaction) {
        openShield();
        transaction.disarm();
        try {
            limitResponses(transaction);
        } catch (SQLException closed) {
            // Then nothing will wait for the database.
        }
        transaction.beforeRollback();
    }

    private void commit(Connection connection) throws SQLException {
        try {
            connection.commit();
            isCommitted = true;
        } catch (SQLException | RuntimeException failure) {
            if (failure instanceof SQLException answer && SqlErrors.isRefusal(answer)) {
                throw answer;
            }
            RuntimeException unknown =
                    ApiAccess.get()
                            .outcomeUnknown(
                                    "the database has not confirmed the commit under the lock \"%s\", which may have taken effect: check the data before you repeat the work"
                                            .formatted(lock.name()));
            unknown.initCause(failure);
            throw unknown;
        }
    }

    /** Turning auto-commit on commits, so it must never follow a failed rollback. */
    private void end(Connection connection, LimitedTransaction transaction, boolean wasAutoCommit)
            throws SQLException {
        openShield();
        transaction.disarm();
        if (!isCommitted && connection.isClosed()) {
            // Makes sure that a pool has noticed.
            new Disconnect(connection).discard();
            return;
        }
        try {
            if (!isCommitted) {
                connection.rollback();
            }
            connection.setAutoCommit(wasAutoCommit);
        } catch (SQLException | RuntimeException failure) {
            new Disconnect(connection).discard();
            throw failure;
        }
    }

    /** Returns a cleanup whose failure cannot make a committed transaction look failed. */
    private Cleanup cleanup(String action, Step step) {
        return () -> {
            try {
                step.run();
            } catch (SQLException | RuntimeException failure) {
                if (!isCommitted) {
                    throw failure;
                }
                LOG.warn(
                        "the transaction under the lock \"{}\" has committed, but the attempt to {} failed: {}",
                        lock.name(),
                        action,
                        failure.toString());
            }
        };
    }
}
