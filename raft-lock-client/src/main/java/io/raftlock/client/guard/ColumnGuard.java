package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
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
 * <p>A call waits for a row that another transaction has locked, ends a frozen holder's transaction
 * in PostgreSQL, and refuses a driver that would repeat failed work, as described for {@link
 * TableGuard}.
 *
 * <p>Works with PostgreSQL, MySQL, MariaDB, H2, SQL Server, SQLite, and any other database that
 * accepts {@code SELECT ... FOR UPDATE}. With one that does not, the first call fails.
 *
 * <p>The fence column is a {@code BIGINT}; NULL means that no token has been seen. All writers of a
 * row must use the same exclusive lock. Where a lock protects more than one row, or rows that are
 * inserted and deleted, use a {@link TableGuard}.
 */
public final class ColumnGuard {
    private final TokenColumn fenceColumn;
    private final boolean endsFrozenTransactions;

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
        this(
                new TokenColumn(
                        SqlName.table(table),
                        KeyColumns.of(keyColumns),
                        SqlName.column(tokenColumn)),
                /* endsFrozenTransactions= */ true);
    }

    private ColumnGuard(TokenColumn fenceColumn, boolean endsFrozenTransactions) {
        this.fenceColumn = fenceColumn;
        this.endsFrozenTransactions = endsFrozenTransactions;
    }

    /** Returns a guard like this one, as {@link TableGuard#endFrozenTransactions} does. */
    public ColumnGuard endFrozenTransactions(boolean enabled) {
        return new ColumnGuard(fenceColumn, enabled);
    }

    /** Returns the setting of {@link #endFrozenTransactions}. */
    public boolean endsFrozenTransactions() {
        return endsFrozenTransactions;
    }

    /**
     * As {@link #raiseFence}, for a row that must exist.
     *
     * @throws NoSuchRowException if no row has the key
     * @throws StaleTokenException if a later holder has raised the fence or changed the row
     */
    public void raiseFenceOrThrow(Connection connection, FencingToken token, Object key)
            throws SQLException {
        RowFence row = row(connection, token, key);
        if (!row.raiseFence()) {
            throw new NoSuchRowException(fenceColumn.table(), row.key());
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
        return row(connection, token, key).raiseFence();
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
        RowFence row = row(connection, token, key);
        if (!row.update(assignments, values)) {
            throw new NoSuchRowException(fenceColumn.table(), row.key());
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
        return row(connection, token, key).update(assignments, values);
    }

    @Override
    public String toString() {
        return "ColumnGuard[%s.%s]".formatted(fenceColumn.table(), fenceColumn.column());
    }

    private RowFence row(Connection connection, FencingToken token, Object key)
            throws SQLException {
        Drivers.requireNoReplay(connection);
        RowFence row = new RowFence(fenceColumn, connection, token, key, endsFrozenTransactions);
        // Most calls need no locking read, so a database that rejects it would fail only later.
        if (Product.of(connection) == Product.OTHER) {
            String product = connection.getMetaData().getDatabaseProductName();
            if (!acceptedProducts.contains(product)) {
                row.lock();
                acceptedProducts.add(product);
            }
        }
        return row;
    }
}
