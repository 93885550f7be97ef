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
    OptionalLong read(RowWait wait, RowKey key) throws SQLException {
        Connection connection = wait.connection();
        String query =
                switch (Product.of(connection)) {
                    case SQL_SERVER -> query(connection, " WITH (UPDLOCK, ROWLOCK)", "");
                    // SQLite has no row locks: the update before this read locks the whole file.
                    case SQLITE -> query(connection, "", "");
                    case POSTGRESQL, MYSQL, MARIADB, H2, OTHER ->
                            query(connection, "", " FOR UPDATE");
                };
        return wait.run(query, select -> select(select, key));
    }

    /** As {@link #read}, but returns what a plain read sees, and locks nothing. */
    OptionalLong readSnapshot(Connection connection, RowKey key) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(query(connection, "", ""))) {
            return select(select, key);
        }
    }

    private String query(Connection connection, String tableHint, String lockingClause)
            throws SQLException {
        return "SELECT %s FROM %s%s WHERE %s%s"
                .formatted(
                        column.quoted(connection),
                        table.quoted(connection),
                        tableHint,
                        keyColumns.condition(connection),
                        lockingClause);
    }

    private static OptionalLong select(PreparedStatement select, RowKey key) throws SQLException {
        key.bind(select, 1);
        try (ResultSet rows = select.executeQuery()) {
            return rows.next() ? OptionalLong.of(rows.getLong(1)) : OptionalLong.empty();
        }
    }
}
