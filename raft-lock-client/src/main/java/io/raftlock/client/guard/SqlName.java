package io.raftlock.client.guard;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Pattern;

/** The name of a table or column, which cannot be a parameter of a statement. */
final class SqlName {
    private static final String WORD = "[A-Za-z_][A-Za-z0-9_]{0,62}";
    private static final Pattern COLUMN = Pattern.compile(WORD);
    private static final Pattern TABLE = Pattern.compile("(%s\\.)?%s".formatted(WORD, WORD));

    /** Row ids are pseudocolumns, and H2 does not find its {@code _ROWID_} in quotes. */
    private static final Pattern ROW_ID = Pattern.compile("(?i)_?rowid_?");

    private final String name;

    private SqlName(String name) {
        this.name = name;
    }

    static SqlName table(String name) {
        return require(
                TABLE,
                name,
                "a table name must consist of letters, digits and underscores, with an optional"
                        + " schema");
    }

    static SqlName column(String name) {
        return require(
                COLUMN, name, "a column name must consist of letters, digits and underscores");
    }

    private static SqlName require(Pattern pattern, String name, String rule) {
        if (!pattern.matcher(name).matches()) {
            throw new IllegalArgumentException("%s, not \"%s\"".formatted(rule, name));
        }
        return new SqlName(name);
    }

    /**
     * Returns the name in quotes, so that it is never taken for a keyword such as {@code user}.
     * Quoted names are case-sensitive, so the name is first converted to the case in which the
     * database stores unquoted names.
     */
    String quoted(Connection connection) throws SQLException {
        if (ROW_ID.matcher(name).matches()) {
            return name;
        }
        DatabaseMetaData database = connection.getMetaData();
        String foldedName = name;
        if (database.storesUpperCaseIdentifiers()) {
            foldedName = name.toUpperCase(Locale.ROOT);
        } else if (database.storesLowerCaseIdentifiers()) {
            foldedName = name.toLowerCase(Locale.ROOT);
        }
        // A database without quoted identifiers reports a space.
        String quote = database.getIdentifierQuoteString().strip();
        return quote + foldedName.replace(".", quote + "." + quote) + quote;
    }

    /** Returns the name as it was given, for messages. */
    @Override
    public String toString() {
        return name;
    }
}
