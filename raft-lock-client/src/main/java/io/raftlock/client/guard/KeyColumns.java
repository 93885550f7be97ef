package io.raftlock.client.guard;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;

/** The columns that identify a row of a table. */
record KeyColumns(List<SqlName> names) {

    static KeyColumns of(List<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a key needs at least one column");
        }
        return new KeyColumns(names.stream().map(SqlName::column).toList());
    }

    /** Returns the condition that selects a row, with a parameter for each column. */
    String condition(Connection connection) throws SQLException {
        return join(connection, " = ? AND ") + " = ?";
    }

    /**
     * Converts a caller's key to the types of the columns. The types are looked up only where the
     * database would accept a value of another type and match the wrong rows, or none. The types
     * are not cached, because one guard may serve several databases and outlive a migration.
     */
    RowKey resolve(Connection connection, SqlName table, Object key) throws SQLException {
        List<?> callerValues = valuesOf(table, key);
        boolean isMySql = Product.of(connection).isMySqlFamily();
        if (!isMySql && callerValues.stream().noneMatch(UUID.class::isInstance)) {
            return RowKey.of(callerValues);
        }
        // This reads no row, so it does not start a snapshot in MySQL's REPEATABLE READ.
        String query =
                "SELECT %s FROM %s WHERE 1 = 0"
                        .formatted(join(connection, ", "), table.quoted(connection));
        try (PreparedStatement select = connection.prepareStatement(query);
                ResultSet emptyResult = select.executeQuery()) {
            List<Object> columnValues = new ArrayList<>();
            for (int i = 0; i < names.size(); i++) {
                KeyType type = KeyType.of(names.get(i), emptyResult.getMetaData(), i + 1);
                Object value = callerValues.get(i);
                columnValues.add(isMySql ? type.convertForMySql(value) : type.convert(value));
            }
            return new RowKey(callerValues, columnValues);
        }
    }

    private List<?> valuesOf(SqlName table, Object key) {
        Objects.requireNonNull(key, "key");
        List<?> values = key instanceof List<?> list ? list : List.of(key);
        values.forEach(value -> Objects.requireNonNull(value, "a value of the key"));
        if (values.size() != names.size()) {
            throw new IllegalArgumentException(
                    "the key of %s has the columns %s, so pass a List with one value for each instead of %s"
                            .formatted(table, names, RowKey.of(values)));
        }
        return values;
    }

    private String join(Connection connection, String separator) throws SQLException {
        StringJoiner joined = new StringJoiner(separator);
        for (SqlName name : names) {
            joined.add(name.quoted(connection));
        }
        return joined.toString();
    }
}
