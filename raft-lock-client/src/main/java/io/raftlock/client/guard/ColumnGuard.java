package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Protects individual rows, each with a fence: a column with the highest token that the row has
 * seen. Works with and without a transaction. Safe for use by several threads.
 *
 * <pre>{@code
 * ColumnGuard accounts = new ColumnGuard("account", "id", "fence");
 * accounts.raiseFenceOrThrow(connection, token, "A-7");
 * long balance = readBalance(connection, "A-7");
 * accounts.updateOrThrow(connection, token, "A-7", "balance = ?", balance + amount);
 * }</pre>
 *
 * <p>Raise the fence, that is, store the holder's token in it, before the first read of the row.
 * With a guarded update alone, an earlier holder can still write between this holder's read and its
 * write, and that update is lost. Use {@link #raiseFence} and {@link #update} only where the row
 * may be missing, and check their result.
 *
 * <p>A key is a value that the JDBC driver can bind, or a {@link List} of such values if there are
 * several key columns. A {@link java.util.UUID} is bound as its column stores it: as a native UUID,
 * as text, or as 16 bytes with the most significant first. In MySQL and MariaDB, a number is
 * compared with a text column as text, and text for a numeric column must be a number. A key that
 * does not fit the columns causes an {@link IllegalArgumentException}.
 *
 * <p>A call waits for a row that another transaction has locked no longer than the time limit of
 * the token's hold, as described for {@link TableGuard}.
 *
 * <p>Works with PostgreSQL, MySQL, MariaDB, H2, SQL Server, SQLite, and any other database that
 * accepts {@code SELECT ... FOR UPDATE}. With one that does not, the first call fails.
 *
 * <p>The fence column is a {@code BIGINT}; NULL means that no token has been seen. All writers of a
 * row must use the same exclusive lock. Where a lock protects more than one row, or rows that are
 * inserted and deleted, use a {@link TableGuard}.
 */
public final class ColumnGuard {
    /** An SQLSTATE. */
    private static final String WRONG_PARAMETER_COUNT = "07001";

    private final TokenColumn fenceColumn;

    /** The names of the unknown database products that have accepted the locking read. */
    private final Set<String> acceptedProducts = ConcurrentHashMap.newKeySet();

    /**
     * Creates a guard. Names are matched like unquoted names in SQL, but may be keywords such as
     * {@code user}.
     *
     * @param table letters, digits and underscores, with or without a schema
     * @param keyColumn the primary key, or another column with unique values
     * @param tokenColumn the column that stores the token
     * @throws IllegalArgumentException if a name is not valid
     */
    public ColumnGuard(String table, String keyColumn, String tokenColumn) {
        this(table, List.of(keyColumn), tokenColumn);
    }

    /**
     * Creates a guard for a table with a composite key. Pass each key as a {@link List} with one
     * value for each column, in the same order.
     *
     * @param table letters, digits and underscores, with or without a schema
     * @param keyColumns all columns of the primary key, or of another unique key
     * @param tokenColumn the column that stores the token
     * @throws IllegalArgumentException if a name is not valid, or there is no key column
     */
    public ColumnGuard(String table, List<String> keyColumns, String tokenColumn) {
        fenceColumn =
                new TokenColumn(
                        SqlName.table(table),
                        KeyColumns.of(keyColumns),
                        SqlName.column(tokenColumn));
    }

    /**
     * As {@link #raiseFence}, for a row that must exist.
     *
     * @throws NoSuchRowException if no row has the key
     * @throws StaleTokenException if a later holder has raised the fence or changed the row
     */
    public void raiseFenceOrThrow(Connection connection, FencingToken token, Object key)
            throws SQLException {
        Row row = new Row(connection, token, key);
        if (!row.raiseFence()) {
            throw new NoSuchRowException(fenceColumn.table(), row.key);
        }
    }

    /**
     * Raises the fence of a row to the token, so that no earlier holder of the lock can change the
     * row any more. Call it before reading the row. A holder may call it more than once.
     *
     * <p>In auto-commit mode the fence is raised immediately and permanently. In a transaction, the
     * row stays locked until the transaction ends, and later holders wait until then. A rollback
     * lowers the fence again: raise it and read again in the next transaction.
     *
     * @param key the key of the row
     * @return false if there is no such row. In that case nothing is protected: insert the row, and
     *     call this method again before reading it
     * @throws StaleTokenException if a later holder has raised the fence or changed the row
     * @throws SQLException if the statement fails, including with a serialization failure when the
     *     row has changed since the transaction took its snapshot: roll back, and retry the
     *     transaction
     */
    public boolean raiseFence(Connection connection, FencingToken token, Object key)
            throws SQLException {
        return new Row(connection, token, key).raiseFence();
    }

    /**
     * As {@link #update}, for a row that must exist.
     *
     * @throws NoSuchRowException if no row has the key
     * @throws StaleTokenException if a later holder has raised the fence or changed the row
     */
    public void updateOrThrow(
            Connection connection,
            FencingToken token,
            Object key,
            String assignments,
            @Nullable Object... values)
            throws SQLException {
        Row row = new Row(connection, token, key);
        if (!row.update(assignments, values)) {
            throw new NoSuchRowException(fenceColumn.table(), row.key);
        }
    }

    /**
     * Changes a row, unless a later holder of the lock has raised its fence. One statement checks
     * the token, raises the fence and writes. If the new values depend on a read, call {@link
     * #raiseFence} before that read.
     *
     * @param key the key of the row
     * @param assignments what comes after SET in an UPDATE, such as {@code "balance = ?, name =
     *     ?"}. It is used as it is, so quote keywords yourself. Never put user input here; pass it
     *     in the values
     * @param values the values of the parameters in the assignments
     * @return false if there is no such row
     * @throws StaleTokenException if a later holder has raised the fence or changed the row; the
     *     row is left unchanged
     */
    public boolean update(
            Connection connection,
            FencingToken token,
            Object key,
            String assignments,
            @Nullable Object... values)
            throws SQLException {
        return new Row(connection, token, key).update(assignments, values);
    }

    @Override
    public String toString() {
        return "ColumnGuard[%s.%s]".formatted(fenceColumn.table(), fenceColumn.column());
    }

    /** One row, as one holder uses it on one connection. */
    private final class Row {
        private final Connection connection;
        private final FencingToken token;
        private final RowKey key;
        private final RowWait wait;

        Row(Connection connection, FencingToken token, Object callerKey) throws SQLException {
            this.connection = connection;
            this.token = token;
            key = fenceColumn.keyColumns().resolve(connection, fenceColumn.table(), callerKey);
            wait = new RowWait(connection, token, fenceColumn.table() + " " + key);
            // Most calls need no locking read, so a database that rejects it would fail only later.
            if (Product.of(connection) == Product.OTHER) {
                String product = connection.getMetaData().getDatabaseProductName();
                if (!acceptedProducts.contains(product)) {
                    OptionalLong _ = fenceColumn.read(wait, key);
                    acceptedProducts.add(product);
                }
            }
        }

        boolean raiseFence() throws SQLException {
            if (raise()) {
                return true;
            }
            OptionalLong fence = readFenceOrThrowIfStale();
            if (fence.isPresent() && fence.getAsLong() < token.value()) {
                // The row was inserted between the two statements.
                if (raise()) {
                    return true;
                }
                fence = readFenceOrThrowIfStale();
            }
            if (!equalsToken(fence)) {
                return false;
            }
            requireFenceInSnapshot();
            return true;
        }

        /**
         * Raises the fence if it is below the token, and returns whether the row changed. The
         * statement matches only a row that it changes, so the count is the same whether the driver
         * reports matched or changed rows.
         */
        private boolean raise() throws SQLException {
            String statement =
                    "UPDATE %1$s SET %2$s = ? WHERE %3$s AND (%2$s IS NULL OR %2$s < ?)"
                            .formatted(
                                    fenceColumn.table().quoted(connection),
                                    fenceColumn.column().quoted(connection),
                                    fenceColumn.keyColumns().condition(connection));
            return wait.run(
                    statement,
                    raise -> {
                        raise.setLong(1, token.value());
                        int next = key.bind(raise, 2);
                        raise.setLong(next, token.value());
                        return countRows(raise) > 0;
                    });
        }

        private static int countRows(PreparedStatement update) throws SQLException {
            int count = update.executeUpdate();
            if (count < 0) {
                throw new SQLException(
                        "a ColumnGuard needs update counts, but the database reported none: roll back, and in SQL Server, SET NOCOUNT OFF");
            }
            return count;
        }

        /**
         * Checks that the transaction's snapshot includes the raised fence. In MySQL's REPEATABLE
         * READ, a transaction sees the current version of a row only if it has changed the row
         * itself. If another connection raised the fence to the same token, the snapshot may
         * predate that update, and miss the last write of an earlier holder.
         */
        private void requireFenceInSnapshot() throws SQLException {
            if (!connection.getAutoCommit()
                    && !equalsToken(fenceColumn.readSnapshot(connection, key))) {
                throw new SQLTransactionRollbackException(
                        "the row \"%s\" has changed since this transaction took its snapshot: roll back and repeat the transaction"
                                .formatted(wait.resource()),
                        Sql.SERIALIZATION_FAILURE);
            }
        }

        private boolean equalsToken(OptionalLong fence) {
            return fence.equals(OptionalLong.of(token.value()));
        }

        boolean update(String assignments, @Nullable Object[] values) throws SQLException {
            if (write(assignments, values) > 0) {
                return true;
            }
            if (readFenceOrThrowIfStale().isEmpty()) {
                return false;
            }
            // The row may have been inserted between the update and the read.
            if (write(assignments, values) > 0) {
                return true;
            }
            OptionalLong fence = readFenceOrThrowIfStale();
            // With the driver option useAffectedRows, MySQL does not count an unchanged row.
            if (fence.isPresent()
                    && !(equalsToken(fence) && Product.of(connection).isMySqlFamily())) {
                throw new SQLException(
                        "the row \"%s\" exists, but the update skipped it: check the table's triggers and row security policies"
                                .formatted(wait.resource()));
            }
            return fence.isPresent();
        }

        /** Returns the highest token that the row has seen, if there is such a row. */
        private OptionalLong readFenceOrThrowIfStale() throws SQLException {
            OptionalLong highest = fenceColumn.read(wait, key);
            if (highest.isPresent() && highest.getAsLong() > token.value()) {
                throw new StaleTokenException(wait.resource(), token, highest.getAsLong());
            }
            return highest;
        }

        private int write(String assignments, @Nullable Object[] values) throws SQLException {
            // The line break keeps a trailing comment in the assignments from hiding the condition.
            String statement =
                    "UPDATE %1$s SET %2$s = ?, %3$s\nWHERE %4$s AND (%2$s IS NULL OR %2$s <= ?)"
                            .formatted(
                                    fenceColumn.table().quoted(connection),
                                    fenceColumn.column().quoted(connection),
                                    assignments,
                                    fenceColumn.keyColumns().condition(connection));
            return wait.run(
                    statement,
                    update -> {
                        int index = 1;
                        update.setLong(index++, token.value());
                        for (Object value : values) {
                            update.setObject(index++, value);
                        }
                        index = key.bind(update, index);
                        update.setLong(index, token.value());
                        if (Product.of(connection).isMySqlFamily()) {
                            requireNoSurplusValues(update, index, assignments, values.length);
                        }
                        return countRows(update);
                    });
        }

        /**
         * Throws if there are more values than the assignments have placeholders. MariaDB's driver
         * ignores surplus parameters, so a surplus value would be bound in place of the row's key.
         */
        private static void requireNoSurplusValues(
                PreparedStatement update, int boundCount, String assignments, int valueCount)
                throws SQLException {
            int surplus = boundCount - update.getParameterMetaData().getParameterCount();
            if (surplus > 0) {
                throw new SQLException(
                        "the assignments \"%s\" take %d values, not %d: pass one value for each ?"
                                .formatted(assignments, valueCount - surplus, valueCount),
                        WRONG_PARAMETER_COUNT);
            }
        }
    }
}
