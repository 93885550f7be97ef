package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** One lock's row in the table of a {@link TableGuard}, as one holder's transaction uses it. */
final class LockFence {
    /** MySQL's update count for an existing row that an upsert has changed. */
    private static final int ROW_CHANGED = 2;

    private final TokenColumn column;
    private final Connection connection;
    private final Dialect dialect;
    private final String name;
    private final FencingToken token;
    private final RowKey key;
    private final RowWait wait;

    /** Null unless this holder ends the transactions of frozen ones. */
    private final @Nullable Eviction eviction;

    private @Nullable String transactionId;

    LockFence(
            TokenColumn column,
            Connection connection,
            String lockName,
            FencingToken token,
            boolean endsFrozenTransactions)
            throws SQLException {
        this.column = column;
        this.connection = connection;
        this.name = new LockName(lockName).value();
        this.token = token;
        this.dialect = Dialect.of(connection);
        this.key = RowKey.of(List.of(dialect.key(name)));
        this.wait = new RowWait(connection, token, name);
        this.eviction =
                endsFrozenTransactions && dialect == Dialect.POSTGRESQL
                        ? new Eviction(wait, FenceMarks.ofLock(connection, column, key, token))
                        : null;
    }

    /** As {@link #raise}, but a hold without a time limit waits no longer than this. */
    void raiseWithin(Duration maxWait) throws SQLException {
        wait.setMaxWait(maxWait);
        try {
            raise();
        } finally {
            wait.setMaxWait(null);
        }
    }

    /** Returns the id of the transaction that has raised the fence, if the database has told it. */
    @Nullable String transactionId() {
        return transactionId;
    }

    /**
     * Raises the fence to the token, and locks the row until the transaction ends. Only the stored
     * token counts as proof, because triggers change update counts.
     */
    void raise() throws SQLException {
        OptionalLong stored;
        try {
            stored = upsert();
        } catch (SQLIntegrityConstraintViolationException insertedMeanwhile) {
            // H2 throws this if another transaction inserted the row after this one looked for it.
            // A retry finds the row, unless this transaction reads from an older snapshot.
            if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
                throw new SQLTransactionRollbackException(
                        "another transaction checked this lock first: retry this transaction",
                        SqlErrors.SERIALIZATION_FAILURE,
                        insertedMeanwhile);
            }
            stored = upsert();
        }
        requireToken(stored.isPresent() ? stored : column.read(wait, key));
        TransactionMark.fenceRaised(token, column, key);
    }

    /** Returns the stored token, if the database reports it. */
    private OptionalLong upsert() throws SQLException {
        String table = column.table().quoted(connection);
        if (eviction != null) {
            OptionalLong stored = upsertIfFree(table, eviction);
            if (stored.isPresent()) {
                return stored;
            }
            eviction.awaitRow();
        }
        return wait.run(
                dialect.raise(table),
                upsert -> {
                    bind(upsert, token.value());
                    if (dialect == Dialect.POSTGRESQL) {
                        return returnedToken(upsert);
                    }
                    upsert.executeUpdate();
                    return OptionalLong.empty();
                });
    }

    private OptionalLong upsertIfFree(String table, Eviction claim) throws SQLException {
        return wait.run(
                dialect.raiseIf(table, claim.ifFree()),
                upsert -> {
                    key.bind(upsert, 1);
                    upsert.setLong(2, token.value());
                    upsert.setLong(claim.bind(upsert, 3), token.value());
                    return returnedToken(upsert);
                });
    }

    private OptionalLong returnedToken(PreparedStatement upsert) throws SQLException {
        try (ResultSet rows = upsert.executeQuery()) {
            if (!rows.next()) {
                return OptionalLong.empty();
            }
            transactionId = rows.getString(2);
            return OptionalLong.of(rows.getLong(1));
        }
    }

    private void bind(PreparedStatement upsert, long raiseTo) throws SQLException {
        key.bind(upsert, 1);
        upsert.setLong(2, token.value());
        upsert.setLong(3, raiseTo);
    }

    /**
     * Returns whether one query shows both that the fence stands at the token, and that the
     * transaction which has raised it is still open. Only PostgreSQL can.
     */
    boolean isRaisedInSameTransaction() throws SQLException {
        if (transactionId == null) {
            return false;
        }
        String query =
                "SELECT token, txid_current() FROM "
                        + column.table().quoted(connection)
                        + " WHERE lock_name = ?";
        try (PreparedStatement select = connection.prepareStatement(query)) {
            key.bind(select, 1);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next()
                        && rows.getLong(1) == token.value()
                        && transactionId.equals(rows.getString(2));
            }
        }
    }

    /** Throws unless the fence stands at the token. */
    void requireRaised() throws SQLException {
        requireToken(column.read(wait, key));
    }

    private void requireToken(OptionalLong stored) throws SQLException {
        requireNotStale(stored);
        if (!stored.equals(OptionalLong.of(token.value()))) {
            throw new SQLException(
                    "the table %s has not kept the token of \"%s\": check its triggers and row security policies, and let only the guard write to it"
                            .formatted(column.table(), name));
        }
    }

    private void requireNotStale(OptionalLong stored) {
        if (stored.orElse(0) > token.value()) {
            throw new StaleTokenException(name, token, stored.getAsLong());
        }
    }

    /**
     * Locks the row in MySQL without changing it, and returns its token. Once a transaction has
     * changed a row, it can no longer read the version in its snapshot.
     *
     * <p>A locking read alone would lock the gap where a missing row belongs, and two new locks
     * would deadlock on their inserts. So an upsert that raises nothing comes first.
     */
    OptionalLong lockUnchanged() throws SQLException {
        Sql.execute(connection, "SAVEPOINT raft_lock_unchanged");
        int count =
                wait.run(
                        dialect.raise(column.table().quoted(connection)),
                        upsert -> {
                            bind(upsert, Long.MIN_VALUE);
                            return upsert.executeUpdate();
                        });
        if (count == ROW_CHANGED) {
            // A trigger has set another column.
            Sql.execute(connection, "ROLLBACK TO SAVEPOINT raft_lock_unchanged");
        }
        OptionalLong stored = column.read(wait, key);
        requireNotStale(stored);
        return stored;
    }

    /** Throws unless the transaction's snapshot has the token that {@link #lockUnchanged} found. */
    void requireInSnapshot(OptionalLong stored) throws SQLException {
        if (!column.readSnapshot(connection, key).equals(stored)) {
            throw new SQLTransactionRollbackException(
                    "a holder of \"%s\" has committed since this transaction took its snapshot: roll back and repeat the transaction, with the check before its first query"
                            .formatted(name),
                    SqlErrors.SERIALIZATION_FAILURE);
        }
    }
}
