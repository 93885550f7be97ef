package io.raftlock.client.guard;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.protocol.LockName;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;

/**
 * Protects everything that a transaction writes, using a table with the highest token of each lock.
 * Works with PostgreSQL, MySQL, MariaDB and H2. Safe for use by several threads.
 *
 * <pre>{@code
 * try (LockGrant grant = client.lock("orders/42").acquire()) {
 *     connection.setAutoCommit(false);
 *     guard.check(connection, grant); // throws StaleTokenException
 *     // ... read and write ...
 *     connection.commit();
 * }
 * }</pre>
 *
 * <p>Call {@code check} first in the transaction, so that the transaction reads what earlier
 * holders have committed. In MySQL and MariaDB, any read before the check establishes a snapshot
 * that may miss their writes. Until the transaction ends, checks of the same lock wait, so no write
 * of an earlier holder can come after that of a later one. The same token is accepted repeatedly,
 * so a holder may run many transactions.
 *
 * <p>The guard is safe at every isolation level. Above READ COMMITTED, a check that had to wait may
 * end with the database's serialization failure, as any write may: retry the transaction.
 *
 * <p>The table keeps a row for each lock that was ever checked. Do not use this guard with
 * semaphores: it would reject all holders but the latest.
 */
public final class TableGuard {
    private static final String DEFAULT_TABLE = "raft_lock_guard";

    /** The SQLSTATE that tells the caller to retry the transaction. */
    private static final String SERIALIZATION_FAILURE = "40001";

    private final TokenColumn tokenColumn;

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
        tokenColumn =
                new TokenColumn(
                        SqlName.table(table),
                        KeyColumns.of(List.of("lock_name")),
                        SqlName.column("token"));
    }

    /**
     * Creates the table if it is missing; several applications may do so at once. In PostgreSQL
     * this is part of the transaction, if there is one; the other databases commit the transaction
     * implicitly.
     */
    public void createTable(Connection connection) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute(dialect.create(tokenColumn.table().quoted(connection)));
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

    private FencingToken check(Connection connection, List<String> names, FencingToken token)
            throws SQLException {
        for (String name : names) {
            FencingToken unused = check(connection, name, token);
        }
        return token;
    }

    /**
     * Checks that the guard has seen no later holder of the lock, and blocks later holders until
     * the transaction ends.
     *
     * @return the token
     * @throws StaleTokenException if the guard has seen a later holder; the caller must roll back
     *     the transaction
     * @throws IllegalStateException if the connection is in auto-commit mode, where the check would
     *     protect no other statement
     */
    public FencingToken check(Connection connection, String lockName, FencingToken token)
            throws SQLException {
        String name = new LockName(lockName).value();
        Objects.requireNonNull(token, "token");
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "the check protects a transaction, but this connection is in auto-commit mode: call setAutoCommit(false) first");
        }
        Dialect dialect = Dialect.of(connection);
        Object key = dialect.key(name);
        if (!raise(connection, dialect, key, token)) {
            long highest = tokenColumn.read(connection, RowKey.of(List.of(key))).orElseThrow();
            if (highest > token.value()) {
                throw new StaleTokenException(name, token, highest);
            }
        }
        return token;
    }

    /**
     * Raises the lock's stored token. Returns true if the token was definitely accepted, or false
     * if the row must be read to find out.
     */
    private boolean raise(Connection connection, Dialect dialect, Object key, FencingToken token)
            throws SQLException {
        try {
            return executeRaise(connection, dialect, key, token);
        } catch (SQLIntegrityConstraintViolationException insertedMeanwhile) {
            // H2 throws this if another transaction inserted the row after this one looked for it.
            // A retry finds the row, unless this transaction reads from an older snapshot.
            if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
                throw new SQLTransactionRollbackException(
                        "another transaction checked this lock first: retry this transaction",
                        SERIALIZATION_FAILURE,
                        insertedMeanwhile);
            }
            return executeRaise(connection, dialect, key, token);
        }
    }

    private boolean executeRaise(
            Connection connection, Dialect dialect, Object key, FencingToken token)
            throws SQLException {
        String statement = dialect.raise(tokenColumn.table().quoted(connection));
        try (PreparedStatement raise = connection.prepareStatement(statement)) {
            raise.setObject(1, key);
            raise.setLong(2, token.value());
            raise.setLong(3, token.value());
            return raise.executeUpdate() == dialect.acceptedUpdateCount();
        }
    }

    @Override
    public String toString() {
        return "TableGuard[" + tokenColumn.table() + "]";
    }
}
