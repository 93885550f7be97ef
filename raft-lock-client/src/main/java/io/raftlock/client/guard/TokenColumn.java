package io.raftlock.client.guard;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.OptionalLong;

/** The table column that stores the highest token that each row has seen. */
record TokenColumn(SqlName table, KeyColumns keyColumns, SqlName column) {

    /**
     * Returns the highest token that a row has seen, or empty if there is no such row. A NULL token
     * is returned as 0. Locks the row, because a plain read in REPEATABLE READ may return an old
     * value.
     */
    OptionalLong read(Connection connection, RowKey key) throws SQLException {
        return select(connection, key, " FOR UPDATE");
    }

    /** As {@link #read}, but returns what a plain read sees, and locks nothing. */
    OptionalLong readSnapshot(Connection connection, RowKey key) throws SQLException {
        return select(connection, key, "");
    }

    private OptionalLong select(Connection connection, RowKey key, String lockingClause)
            throws SQLException {
        String query =
                "SELECT %s FROM %s WHERE %s%s"
                        .formatted(
                                column.quoted(connection),
                                table.quoted(connection),
                                keyColumns.condition(connection),
                                lockingClause);
        try (PreparedStatement select = connection.prepareStatement(query)) {
            key.bind(select, 1);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? OptionalLong.of(rows.getLong(1)) : OptionalLong.empty();
            }
        }
    }
}
