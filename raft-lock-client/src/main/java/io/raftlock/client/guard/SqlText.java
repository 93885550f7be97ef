package io.raftlock.client.guard;

import java.util.regex.Pattern;

/** What the first words of SQL statements say about their effect on the transaction. */
final class SqlText {
    private static final Pattern ROLLBACK_TO_SAVEPOINT =
            Pattern.compile("(?i)\\s*ROLLBACK\\s+(WORK\\s+|TRANSACTION\\s+)?TO\\s");

    /** Skips quoted text and comments, except those that MySQL executes. */
    private static final Pattern NOT_CODE =
            Pattern.compile(
                    "(?s)'[^']*+'|\"[^\"]*+\"|\\$(\\w*+)\\$.*?\\$\\1\\$|--[^\\n]*+|/\\*(?!M?!).*?\\*/");

    /** PostgreSQL lets neither DDL nor a procedure end a client's transaction. */
    private static final Pattern POSTGRESQL_COMMIT =
            Pattern.compile(
                    "(?i)(^|;)\\s*+(COMMIT|END|PREPARE\\s+TRANSACTION)\\s*+(;|$|WORK|TRANSACTION|AND|')");

    private static final String DATA_KEYWORDS =
            "(SELECT|INSERT|UPDATE|DELETE|REPLACE|MERGE|WITH|VALUES|SHOW|EXPLAIN|SAVEPOINT|RELEASE|ROLLBACK"
                    + "|(CREATE|DROP)\\s+TEMPORARY|SET(?![^;]*(AUTOCOMMIT|PASSWORD|STATEMENT|ROLE)))\\b";
    private static final Pattern DATA_STATEMENT = Pattern.compile("(?i)\\s*+" + DATA_KEYWORDS);
    private static final Pattern OTHER_STATEMENT =
            Pattern.compile("(?i)(^|;)[\\s(]*+(?!$|;|" + DATA_KEYWORDS + ")");

    private SqlText() {}

    static boolean isRollbackToSavepoint(String sql) {
        return ROLLBACK_TO_SAVEPOINT.matcher(sql).lookingAt();
    }

    /** Returns false if the text cannot commit a transaction. */
    static boolean mayCommit(Product product, String sql) {
        if (sql.indexOf(';') < 0 && DATA_STATEMENT.matcher(sql).lookingAt()) {
            return false;
        }
        String code = NOT_CODE.matcher(sql).replaceAll(" ");
        return (product == Product.POSTGRESQL ? POSTGRESQL_COMMIT : OTHER_STATEMENT)
                .matcher(code)
                .find();
    }
}
