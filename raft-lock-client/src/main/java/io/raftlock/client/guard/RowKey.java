package io.raftlock.client.guard;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The key of a row, with one value for each key column.
 *
 * @param callerValues the values that the caller passed, for messages
 * @param columnValues the same values in the types of their columns
 */
record RowKey(List<?> callerValues, List<?> columnValues) {

    /** Returns a key whose values need no conversion. */
    static RowKey of(List<?> values) {
        return new RowKey(values, values);
    }

    /** Binds the key's values to consecutive parameters, and returns the next parameter's index. */
    int bind(PreparedStatement statement, int firstIndex) throws SQLException {
        int index = firstIndex;
        for (Object value : columnValues) {
            statement.setObject(index++, value);
        }
        return index;
    }

    static String describe(Object value) {
        return value instanceof byte[] bytes
                ? "0x" + HexFormat.of().formatHex(bytes)
                : value.toString();
    }

    @Override
    public String toString() {
        String values =
                callerValues.stream().map(RowKey::describe).collect(Collectors.joining(", "));
        return callerValues.size() == 1 ? values : "(" + values + ")";
    }
}
