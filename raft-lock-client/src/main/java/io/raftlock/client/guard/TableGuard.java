package io.raftlock.client.guard;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.internal.base.Durations;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

/**
 * Protects everything that a transaction writes, using a table with the highest token of each lock.
 * Works with PostgreSQL, MySQL, MariaDB and H2. Safe for use by several threads.
 *
 * <pre>{@code
 * guard.run(dataSource, client.lock("orders/42"), connection -> {
 *     // ... read and write ...
 * });
 * }</pre>
 *
 * <p>{@link #run} and {@link #call} manage both the lock and the transaction. If you manage them
 * yourself, call {@code check} first in the transaction, and commit before you release the lock.
 * Until the transaction ends, checks of the same lock wait, so no write of an earlier holder can
 * come after that of a later one. The same token is accepted repeatedly, so a holder may run many
 * transactions.
 *
 * <p>A check that has waited for a second in PostgreSQL {@linkplain #endFrozenTransactions ends the
 * earlier holder's transaction}. If the hold has a time limit, a check waits no longer than what is
 * left of it, rounded up to whole seconds, and then throws {@link SQLException}. Both need the
 * token object that the hold returned, not one that was rebuilt from its number.
 *
 * <p>A connection whose driver would repeat failed work by itself, as with MariaDB's {@code
 * transactionReplay}, is refused with {@link IllegalStateException}.
 *
 * <p>Above READ COMMITTED, a check ends with a serialization failure if the transaction's snapshot
 * lacks an earlier holder's commit, and may do so if it had to wait: retry the transaction.
 *
 * <p>The table keeps a row for each lock that was ever checked. Do not use this guard with read
 * locks or semaphores: it would reject all holders but the latest.
 */
public final class TableGuard {
    private static final String DEFAULT_TABLE = "raft_lock_guard";

    /** How long a call waits for its lock by default, beyond the delay by one frozen holder. */
    private static final Duration DEFAULT_QUEUE_TIME = Duration.ofSeconds(30);

    /** The work of a guarded transaction. */
    @FunctionalInterface
    public interface SqlConsumer {
        /** Reads and writes through the transaction's connection. */
        void accept(Connection connection) throws SQLException;
    }

    /** The work of a guarded transaction that has a result. */
    @FunctionalInterface
    public interface SqlFunction<T extends @Nullable Object> {
        /** Reads and writes through the transaction's connection, and returns the result. */
        T apply(Connection connection) throws SQLException;
    }

    private final TokenColumn tokenColumn;
    private final boolean endsFrozenTransactions;

    /** Uses the table {@code raft_lock_guard}. */
    public TableGuard() {
        this(DEFAULT_TABLE);
    }

    /**
     * Uses the given table.
     *
     * @param table letters, digits and underscores, with or without a schema: {@code
     *     billing.lock_tokens}. It is matched like an unquoted name in SQL, but may be a keyword
     * @throws IllegalArgumentException if the name is not valid
     */
    public TableGuard(String table) {
        this(
                new TokenColumn(
                        SqlName.table(table),
                        KeyColumns.of(List.of("lock_name")),
                        SqlName.column("token")),
                /* endsFrozenTransactions= */ true);
    }

    private TableGuard(TokenColumn tokenColumn, boolean endsFrozenTransactions) {
        this.tokenColumn = tokenColumn;
        this.endsFrozenTransactions = endsFrozenTransactions;
    }

    /**
     * Returns a guard like this one, which does or does not end the transactions of frozen holders.
     * By default it does. In PostgreSQL, a holder that has waited for the fence for a second then
     * terminates the backend of an earlier holder with the same login. In MySQL and MariaDB, a
     * transaction without a time limit that this library manages may stay idle for 60 seconds.
     * Otherwise, a frozen holder without a time limit blocks the fence until it resumes.
     */
    public TableGuard endFrozenTransactions(boolean enabled) {
        return new TableGuard(tokenColumn, enabled);
    }

    /** Returns the setting of {@link #endFrozenTransactions}. */
    public boolean endsFrozenTransactions() {
        return endsFrozenTransactions;
    }

    /**
     * Creates the table if it is missing; several applications may do so at once. In PostgreSQL
     * this is part of the transaction, if there is one; the other databases commit the transaction
     * implicitly.
     */
    public void createTable(Connection connection) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        Sql.execute(connection, dialect.create(tokenColumn.table().quoted(connection)));
    }

    /** As {@link #call(DataSource, DistributedLock, SqlFunction)}, without a result. */
    public void run(DataSource dataSource, DistributedLock lock, SqlConsumer work)
            throws SQLException, InterruptedException, TimeoutException {
        Boolean _ = call(dataSource, lock, withoutResult(work));
    }

    /** As {@link #call(DataSource, DistributedLock, Duration, SqlFunction)}, without a result. */
    public void run(
            DataSource dataSource, DistributedLock lock, Duration timeLimit, SqlConsumer work)
            throws SQLException, InterruptedException, TimeoutException {
        Boolean _ = call(dataSource, lock, timeLimit, withoutResult(work));
    }

    private static SqlFunction<Boolean> withoutResult(SqlConsumer work) {
        Objects.requireNonNull(work, "work");
        return connection -> {
            work.accept(connection);
            return true;
        };
    }

    /**
     * Runs the work in a guarded transaction, and returns its result. Acquires the lock for this
     * thread, takes a connection, raises the fence, runs the work, checks the hold and the fence
     * again, commits, and releases the lock. Returns normally if and only if it has committed, even
     * if the lock was lost afterwards. The connection is closed with the settings that it came
     * with.
     *
     * <p>The work returns to commit, and throws to roll back. After an SQL error, it can go on only
     * by rolling back to a savepoint. Closing the connection has no effect.
     *
     * <p>If the lock is lost, the transaction ends at once, and its connection with it. If an
     * operator has taken the lock, the work is also interrupted. MySQL and MariaDB end a
     * transaction that has been idle for 60 seconds.
     *
     * <p>The call waits up to 90 seconds for the lock, 65 for the fence, and 70 for the commit. The
     * work itself may take any time.
     *
     * @param lock an exclusive lock or a lock set, which this thread does not hold
     * @throws TimeoutException if the lock stayed with other owners; the work has not run
     * @throws InterruptedException if the thread was interrupted before it acquired the lock
     * @throws io.raftlock.client.ClusterUnavailableException if the cluster did not respond; the
     *     work has not run
     * @throws io.raftlock.client.LockLostException if the lock was lost before the commit; nothing
     *     was committed. Whatever the work threw is added as a suppressed exception
     * @throws StaleTokenException if the guard has seen a later holder; the work has not run
     * @throws SQLException if a statement failed, even if the work caught the exception, or the
     *     database refused the commit; nothing was committed
     * @throws io.raftlock.client.OutcomeUnknownException if the database did not confirm the
     *     commit, which may have taken effect, or cannot tell whether the work has committed with
     *     SQL text
     * @throws IllegalStateException if the connection was already in a transaction, or the work
     *     tried to end the transaction. What the work has committed with SQL text, such as {@code
     *     COMMIT} or MySQL's DDL, stays committed, and is reported even if the work then fails
     */
    public <T extends @Nullable Object> T call(
            DataSource dataSource, DistributedLock lock, SqlFunction<T> work)
            throws SQLException, InterruptedException, TimeoutException {
        Objects.requireNonNull(dataSource, "dataSource");
        Objects.requireNonNull(work, "work");
        GuardedAcquire.unlimited(lock, DEFAULT_QUEUE_TIME.plus(SessionLimits.IDLE_LIMIT));
        return new GuardedTransaction(this, lock, /* timeLimit= */ null).call(dataSource, work);
    }

    /**
     * As {@link #call(DataSource, DistributedLock, SqlFunction)}, with a time limit. The call waits
     * for the lock for the time limit plus 30 seconds, for the fence for the time limit, and for
     * each response of the database for the time limit plus 5 seconds.
     *
     * @param timeLimit how long the work may take: the hold's {@code maxHold}. After that the lock
     *     is lost, and PostgreSQL, MySQL and MariaDB end a transaction that has been idle for as
     *     long
     */
    public <T extends @Nullable Object> T call(
            DataSource dataSource, DistributedLock lock, Duration timeLimit, SqlFunction<T> work)
            throws SQLException, InterruptedException, TimeoutException {
        long limitMillis =
                Durations.holdMillis(
                        "the time limit", Objects.requireNonNull(timeLimit, "timeLimit"));
        return call(dataSource, lock, DEFAULT_QUEUE_TIME.plusMillis(limitMillis), timeLimit, work);
    }

    /**
     * As {@link #call(DataSource, DistributedLock, Duration, SqlFunction)}, but waits for the lock
     * no longer than the given time.
     *
     * @param maxWait as for {@link DistributedLock#tryLock(Duration)}
     */
    public <T extends @Nullable Object> T call(
            DataSource dataSource,
            DistributedLock lock,
            Duration maxWait,
            Duration timeLimit,
            SqlFunction<T> work)
            throws SQLException, InterruptedException, TimeoutException {
        Objects.requireNonNull(dataSource, "dataSource");
        Objects.requireNonNull(work, "work");
        try (Turn _ = GuardedAcquire.limited(lock, maxWait, timeLimit)) {
            return new GuardedTransaction(this, lock, timeLimit).call(dataSource, work);
        }
    }

    /**
     * As {@link #check(Connection, String, FencingToken)}, with the name and token of the grant, or
     * with all names of a lock set.
     */
    public FencingToken check(Connection connection, LockGrant grant) throws SQLException {
        return check(connection, grant.lockNames(), grant.token());
    }

    /**
     * As {@link #check(Connection, String, FencingToken)}, with the name of the lock and the token
     * of this thread's hold.
     */
    public FencingToken check(Connection connection, DistributedLock lock) throws SQLException {
        return check(connection, lock.names(), lock.fencingToken());
    }

    /**
     * Checks that the guard has seen no later holder of the lock, and blocks later holders until
     * the transaction ends.
     *
     * @return the token
     * @throws StaleTokenException if the guard has seen a later holder; the caller must roll back
     *     the transaction
     * @throws SQLException with SQLSTATE 40001 if the transaction's snapshot lacks an earlier
     *     holder's commit
     * @throws IllegalStateException if the connection is in auto-commit mode, where the check would
     *     protect no other statement
     */
    public FencingToken check(Connection connection, String lockName, FencingToken token)
            throws SQLException {
        return check(connection, List.of(lockName), token);
    }

    /** As {@link #check(Connection, String, FencingToken)}, for all names of a lock set. */
    public FencingToken check(Connection connection, List<String> lockNames, FencingToken token)
            throws SQLException {
        if (lockNames.isEmpty()) {
            throw new IllegalArgumentException("a check needs the name of at least one lock");
        }
        Objects.requireNonNull(token, "token");
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "the check protects a transaction, but this connection is in auto-commit mode: call setAutoCommit(false) first");
        }
        List<LockFence> fences = fences(connection, lockNames, token);
        if (mayHaveOldSnapshot(connection)) {
            requireCurrentSnapshot(fences);
        }
        for (LockFence fence : fences) {
            fence.raise();
        }
        return token;
    }

    List<LockFence> fences(Connection connection, List<String> lockNames, FencingToken token)
            throws SQLException {
        Drivers.requireNoReplay(connection);
        List<LockFence> fences = new ArrayList<>();
        for (String name : lockNames) {
            fences.add(new LockFence(tokenColumn, connection, name, token, endsFrozenTransactions));
        }
        return fences;
    }

    /**
     * Other databases refuse to change a row that is newer than the snapshot, but InnoDB's
     * REPEATABLE READ does not. Only MariaDB can tell that the transaction has read nothing yet.
     */
    private static boolean mayHaveOldSnapshot(Connection connection) throws SQLException {
        Product product = Product.of(connection);
        return product.isMySqlFamily()
                && (product == Product.MYSQL
                        || !"0".equals(Sql.query(connection, "SELECT @@in_transaction")))
                && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ;
    }

    /** Locks every row first, because the first plain read takes the snapshot if there is none. */
    private static void requireCurrentSnapshot(List<LockFence> fences) throws SQLException {
        List<OptionalLong> stored = new ArrayList<>();
        for (LockFence fence : fences) {
            stored.add(fence.lockUnchanged());
        }
        for (int i = 0; i < fences.size(); i++) {
            fences.get(i).requireInSnapshot(stored.get(i));
        }
    }

    @Override
    public String toString() {
        return "TableGuard[" + tokenColumn.table() + "]";
    }
}
