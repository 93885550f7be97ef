package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.OptionalLong;

/** One row of a {@link ColumnGuard}, as one holder uses it on one connection. */
final class RowFence {
    /** An SQLSTATE. */
    private static final String WRONG_PARAMETER_COUNT = "07001";

    private final TokenColumn fenceColumn;
    private final Connection connection;
    private final FencingToken token;
    private final RowKey key;
    private final RowWait wait;

    /** Null unless this holder ends the transactions of frozen ones. */
    private final @Nullable Eviction eviction;

    RowFence(
            TokenColumn fenceColumn,
            Connection connection,
            FencingToken token,
            Object callerKey,
            boolean endsFrozenTransactions)
            throws SQLException {
        this.fenceColumn = fenceColumn;
        this.connection = connection;
        this.token = token;
        key = fenceColumn.keyColumns().resolve(connection, fenceColumn.table(), callerKey);
        wait = new RowWait(connection, token, fenceColumn.table() + " " + key);
        eviction =
                endsFrozenTransactions && Product.of(connection) == Product.POSTGRESQL
                        ? new Eviction(wait, FenceMarks.ofRow(connection, fenceColumn, key, token))
                        : null;
    }

    RowKey key() {
        return key;
    }

    /** Locks the row without changing it. */
    void lock() throws SQLException {
        OptionalLong _ = fenceColumn.read(wait, key);
    }

    private void awaitRow() throws SQLException {
        if (eviction != null) {
            eviction.awaitRow();
        }
    }

    private static String andIfFree(@Nullable Eviction claim) {
        return claim == null ? "" : " AND " + claim.ifFree();
    }

    boolean raiseFence() throws SQLException {
        return noted(tryRaiseFence());
    }

    boolean update(String assignments, @Nullable Object[] values) throws SQLException {
        return noted(tryUpdate(assignments, values));
    }

    private boolean noted(boolean isRaised) {
        if (isRaised) {
            TransactionMark.fenceRaised(token, fenceColumn, key);
        }
        return isRaised;
    }

    private boolean tryRaiseFence() throws SQLException {
        if (raise(eviction)) {
            return true;
        }
        awaitRow();
        OptionalLong fence = readFenceOrThrowIfStale();
        if (fence.isPresent() && fence.getAsLong() < token.value()) {
            // The row was inserted between the two statements, or another transaction had it.
            if (raise(null)) {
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
     * Raises the fence if it is below the token, and returns whether the row changed. The statement
     * matches only a row that it changes, so the count is the same whether the driver reports
     * matched or changed rows.
     *
     * @param claim unless null, the statement changes nothing if it would have to wait
     */
    private boolean raise(@Nullable Eviction claim) throws SQLException {
        String statement =
                "UPDATE %1$s SET %2$s = ? WHERE %3$s AND (%2$s IS NULL OR %2$s < ?)"
                        .formatted(
                                fenceColumn.table().quoted(connection),
                                fenceColumn.column().quoted(connection),
                                fenceColumn.keyColumns().condition(connection));
        return wait.run(
                statement + andIfFree(claim),
                raise -> {
                    raise.setLong(1, token.value());
                    int next = key.bind(raise, 2);
                    raise.setLong(next, token.value());
                    if (claim != null) {
                        claim.bind(raise, next + 1);
                    }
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
     * Checks that the transaction's snapshot includes the raised fence. In MySQL's REPEATABLE READ,
     * a transaction sees the current version of a row only if it has changed the row itself. If
     * another connection raised the fence to the same token, the snapshot may predate that update,
     * and miss the last write of an earlier holder.
     */
    private void requireFenceInSnapshot() throws SQLException {
        if (!connection.getAutoCommit()
                && !equalsToken(fenceColumn.readSnapshot(connection, key))) {
            throw new SQLTransactionRollbackException(
                    "the row \"%s\" has changed since this transaction took its snapshot: roll back and repeat the transaction"
                            .formatted(wait.resource()),
                    SqlErrors.SERIALIZATION_FAILURE);
        }
    }

    private boolean equalsToken(OptionalLong fence) {
        return fence.equals(OptionalLong.of(token.value()));
    }

    private boolean tryUpdate(String assignments, @Nullable Object[] values) throws SQLException {
        if (write(assignments, values, eviction) > 0) {
            return true;
        }
        awaitRow();
        if (readFenceOrThrowIfStale().isEmpty()) {
            return false;
        }
        // The row may have been inserted between the update and the read, or been locked.
        if (write(assignments, values, null) > 0) {
            return true;
        }
        OptionalLong fence = readFenceOrThrowIfStale();
        // With the driver option useAffectedRows, MySQL does not count an unchanged row.
        if (fence.isPresent() && !(equalsToken(fence) && Product.of(connection).isMySqlFamily())) {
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

    private int write(String assignments, @Nullable Object[] values, @Nullable Eviction claim)
            throws SQLException {
        // The line break keeps a trailing comment in the assignments from hiding the condition.
        String statement =
                "UPDATE %1$s SET %2$s = ?, %3$s\nWHERE %4$s AND (%2$s IS NULL OR %2$s <= ?)"
                        .formatted(
                                fenceColumn.table().quoted(connection),
                                fenceColumn.column().quoted(connection),
                                assignments,
                                fenceColumn.keyColumns().condition(connection));
        return wait.run(
                statement + andIfFree(claim),
                update -> {
                    int index = 1;
                    update.setLong(index++, token.value());
                    for (Object value : values) {
                        update.setObject(index++, value);
                    }
                    index = key.bind(update, index);
                    update.setLong(index, token.value());
                    if (claim != null) {
                        claim.bind(update, index + 1);
                    }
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
                    "the assignments \"%s\" take %s values, not %s: pass one value for each ?"
                            .formatted(assignments, valueCount - surplus, valueCount),
                    WRONG_PARAMETER_COUNT);
        }
    }
}
