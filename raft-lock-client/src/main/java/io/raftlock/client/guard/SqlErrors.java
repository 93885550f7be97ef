package io.raftlock.client.guard;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** What the databases' errors say about a transaction. */
final class SqlErrors {
    /** The SQLSTATE that tells the caller to retry the transaction. */
    static final String SERIALIZATION_FAILURE = "40001";

    static final String CONNECTION_FAILURE = "08006";

    /**
     * The SQLSTATE classes with which a database refuses a commit: bad data, constraints, triggers
     * and conflicts. Any other failure may have come after the commit took effect.
     */
    private static final Set<String> REFUSALS = Set.of("22", "23", "27", "40", "42", "44", "P0");

    private static final String COMPLETION_UNKNOWN = "40003";
    private static final String POSTGRESQL_IDLE_TIMEOUT = "25P03";
    private static final String GENERAL_ERROR = "HY000";

    private static final int MYSQL_RECORD_HAS_CHANGED = 1020;
    private static final int MYSQL_ROW_TIMEOUT = 1205;
    private static final int MYSQL_LOCK_TABLE_FULL = 1206;
    private static final int MYSQL_DEADLOCK = 1213;

    private static final int MAX_CAUSES = 20;

    private SqlErrors() {}

    /** Returns whether a commit that failed like this has certainly stored nothing. */
    static boolean isRefusal(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.equals(POSTGRESQL_IDLE_TIMEOUT)
                || (!state.equals(COMPLETION_UNKNOWN)
                        && REFUSALS.stream().anyMatch(state::startsWith));
    }

    static boolean isRowTimeoutOfMySql(SQLException failure) {
        return failure.getErrorCode() == MYSQL_ROW_TIMEOUT;
    }

    /** Returns whether one of the causes is an error that can undo a whole transaction. */
    static boolean mayHaveRolledBack(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLException error && isConflict(error));
    }

    static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return causes(failure).anyMatch(type::isInstance);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    private static boolean isConflict(SQLException error) {
        return String.valueOf(error.getSQLState()).startsWith("40")
                || isConflictOfMySql(error.getErrorCode());
    }

    static boolean isConflictOfMySql(int code) {
        return code == MYSQL_DEADLOCK
                || code == MYSQL_RECORD_HAS_CHANGED
                || code == MYSQL_ROW_TIMEOUT
                || code == MYSQL_LOCK_TABLE_FULL;
    }

    /** Gives MariaDB's snapshot conflict the SQLSTATE that other databases use. */
    static SQLException standardize(SQLException failure) {
        return failure.getErrorCode() == MYSQL_RECORD_HAS_CHANGED
                        && GENERAL_ERROR.equals(failure.getSQLState())
                ? new SQLTransactionRollbackException(
                        failure.getMessage(),
                        SERIALIZATION_FAILURE,
                        failure.getErrorCode(),
                        failure)
                : failure;
    }
}
