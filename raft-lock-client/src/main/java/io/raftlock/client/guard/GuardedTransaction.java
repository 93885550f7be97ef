package io.raftlock.client.guard;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.hold.LimitedHolds;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

/** One call of {@link TableGuard#call}, on the caller's thread. */
final class GuardedTransaction {
    private static final ClientLog LOG = new ClientLog(GuardedTransaction.class);

    /**
     * The SQLSTATE classes with which a database refuses a commit: bad data, constraints, triggers
     * and conflicts. Any other failure may have come after the commit took effect.
     */
    private static final Set<String> REFUSALS = Set.of("22", "23", "27", "40", "42", "44", "P0");

    private static final String COMPLETION_UNKNOWN = "40003";
    private static final String POSTGRESQL_IDLE_TIMEOUT = "25P03";
    private static final String ACTIVE_TRANSACTION = "25001";

    /** How often a call queues if its grant expires before it arrives, as during a pause. */
    private static final int MAX_EXPIRED_GRANTS = 3;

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
    private final Duration timeLimit;
    private boolean isCommitted;

    GuardedTransaction(TableGuard guard, DistributedLock lock, Duration timeLimit) {
        this.guard = guard;
        this.lock = lock;
        this.timeLimit = timeLimit;
    }

    <T extends @Nullable Object> T call(
            DataSource dataSource, Duration maxWait, TableGuard.SqlFunction<T> work)
            throws SQLException, InterruptedException, TimeoutException {
        if (lock.holdCount() > 0) {
            throw new IllegalStateException(
                    "this thread already holds the lock \"%s\", so the time limit cannot apply: call this without the lock, or use check in a transaction of your own"
                            .formatted(lock.name()));
        }
        try (Turn turn = new Turn(lock)) {
            acquire(turn, maxWait);
            turn.endAfter(timeLimit);
            return underLock(turn, dataSource, work);
        }
    }

    private void acquire(Turn turn, Duration maxWait)
            throws InterruptedException, TimeoutException {
        AcquireOptions options = AcquireOptions.defaults().maxHold(timeLimit).failIfUnavailable();
        long waitNanos = Math.max(0, Durations.nanos(maxWait));
        long startNanos = System.nanoTime();
        // Without its turn, a caller has no time left, and only asks whether the lock is free.
        boolean _ = turn.await(waitNanos);
        for (int attempt = 0; attempt < MAX_EXPIRED_GRANTS; attempt++) {
            if (lock.tryLock(
                    Duration.ofNanos(waitNanos - (System.nanoTime() - startNanos)), options)) {
                return;
            }
            if (System.nanoTime() - startNanos >= waitNanos) {
                break;
            }
        }
        throw new TimeoutException(
                System.nanoTime() - startNanos >= waitNanos
                        ? "the lock \"%s\" was still held by another owner after %s"
                                .formatted(lock.name(), Durations.seconds(maxWait))
                        : "the lock \"%s\" was not acquired, because a wait of %s or a time limit of %s is shorter than the cluster's response time: raise it"
                                .formatted(
                                        lock.name(),
                                        Durations.seconds(maxWait),
                                        Durations.seconds(timeLimit)));
    }

    @SuppressWarnings("try") // the cleanups are used only for their close()
    private <T extends @Nullable Object> T underLock(
            Turn turn, DataSource dataSource, TableGuard.SqlFunction<T> work) throws SQLException {
        try (Cleanup unlock = cleanup("release the lock", lock::unlock)) {
            FencingToken token = lock.fencingToken();
            requireExclusiveHold(token);
            LimitedHolds.find(token).ifPresent(hold -> hold.lost().thenRun(turn::close));
            Connection connection = dataSource.getConnection();
            try (Cleanup close = cleanup("close the connection", connection::close)) {
                requireHeldAfterPool();
                LimitedTransaction transaction = new LimitedTransaction(connection);
                try (Cleanup restore =
                        cleanup("restore the connection's limits", transaction::close)) {
                    // First, because even turning auto-commit off may wait for the database.
                    transaction.limitResponses(timeLimit);
                    return inTransaction(connection, transaction, token, work);
                }
            }
        }
    }

    private void requireExclusiveHold(FencingToken token) {
        if (LimitedHolds.find(token)
                .filter(hold -> hold.mode().permits() < hold.mode().limit())
                .isPresent()) {
            throw new IllegalArgumentException(
                    "a guard cannot protect writes under \"%s\", which has several holders at once: use an exclusive lock or a write lock"
                            .formatted(lock.name()));
        }
    }

    private void requireHeldAfterPool() {
        try {
            FencingToken _ = lock.fencingToken();
        } catch (LockLostException lost) {
            throw ApiAccess.get()
                    .lockLost(
                            lost.reason(),
                            "the lock \"%s\" was lost (%s) while the call waited for a connection, so the work has not run: enlarge the pool, or raise the time limit"
                                    .formatted(lock.name(), lost.reason()));
        }
    }

    private void requireHeld(FencingToken token) {
        if (!lock.fencingToken().equals(token)) {
            throw new IllegalStateException(
                    "the work of a guarded transaction must not release its lock \"%s\""
                            .formatted(lock.name()));
        }
    }

    @SuppressWarnings("try") // the cleanups are used only for their close()
    private <T extends @Nullable Object> T inTransaction(
            Connection connection,
            LimitedTransaction transaction,
            FencingToken token,
            TableGuard.SqlFunction<T> work)
            throws SQLException {
        List<LockFence> fences = guard.fences(connection, lock.names(), token);
        boolean wasAutoCommit = connection.getAutoCommit();
        if (!wasAutoCommit) {
            requireNoTransaction(connection);
        }
        connection.setAutoCommit(false);
        try (Cleanup end = cleanup("restore auto-commit", () -> end(connection, wasAutoCommit))) {
            transaction.limit(timeLimit);
            for (LockFence fence : fences) {
                fence.raise();
            }
            transaction.mark();
            requireHeld(token);
            makeUpForWaiting(token);

            T result = new WorkConnection(connection).run(work);

            requireHeld(token);
            transaction.verify();
            for (LockFence fence : fences) {
                fence.requireRaised();
            }
            requireHeld(token);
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
            } else if (Sql.query(connection, LimitedTransaction.H2_ID) != null) {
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

    /** Restarts the time limit if the pool or a frozen predecessor has taken much of it. */
    private void makeUpForWaiting(FencingToken token) {
        Duration used = timeLimit.minus(LimitedHolds.timeLeft(token).orElse(timeLimit));
        if (LimitedTransaction.isWorthRestart(used, timeLimit)) {
            lock.extend(timeLimit);
        }
    }

    private void commit(Connection connection) throws SQLException {
        try {
            connection.commit();
            isCommitted = true;
        } catch (SQLException | RuntimeException failure) {
            if (failure instanceof SQLException answer && isRefusal(answer)) {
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

    private static boolean isRefusal(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.equals(POSTGRESQL_IDLE_TIMEOUT)
                || (!state.equals(COMPLETION_UNKNOWN)
                        && REFUSALS.stream().anyMatch(state::startsWith));
    }

    /** Turning auto-commit on commits, so it must never follow a failed rollback. */
    private void end(Connection connection, boolean wasAutoCommit) throws SQLException {
        try {
            if (!isCommitted) {
                connection.rollback();
            }
            connection.setAutoCommit(wasAutoCommit);
        } catch (SQLException | RuntimeException failure) {
            Sql.abort(connection, failure);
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
