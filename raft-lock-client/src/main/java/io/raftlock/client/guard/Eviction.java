package io.raftlock.client.guard;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A holder's wait for a fence's row in PostgreSQL, which ends the transaction of an earlier holder
 * that is in its way. docs/internals/design-stopping.md explains the conditions.
 */
final class Eviction {
    private static final ClientLog LOG = new ClientLog(Eviction.class);

    /** Spares a predecessor that has released its lock just before its commit. */
    private static final String GRACE = "1s";

    /** Frozen holders can be queued for the row, and each gets it when the one before has ended. */
    private static final int MAX_ROUNDS = 10;

    private static final String LOCK_TIMEOUT = "55P03";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String SAVEPOINT = "SAVEPOINT raft_lock_wait";
    private static final String RELEASE = "RELEASE SAVEPOINT raft_lock_wait";
    private static final String UNDO = "ROLLBACK TO SAVEPOINT raft_lock_wait";

    /** A stricter timeout of the session would end every wait before its grace period. */
    private static final String LIMIT_TO_GRACE =
            """
            SELECT set_config('raft_lock.lock_timeout', current_setting('lock_timeout'), true),
              set_config('raft_lock.statement_timeout', current_setting('statement_timeout'), true),
              set_config('lock_timeout', '%s', true), set_config('statement_timeout', '0', true)"""
                    .formatted(GRACE);

    private static final String RESTORE_LIMITS =
            """
            SELECT set_config('lock_timeout', current_setting('raft_lock.lock_timeout'), true),
              set_config('statement_timeout', current_setting('raft_lock.statement_timeout'), true)""";

    private final RowWait wait;
    private final Connection connection;
    private final FenceMarks marks;

    Eviction(RowWait wait, FenceMarks marks) {
        this.wait = wait;
        this.connection = wait.connection();
        this.marks = marks;
    }

    /** Returns the condition with which a statement takes the row only if that needs no wait. */
    String ifFree() {
        return marks.claim(FenceMarks.Wait.NEVER);
    }

    /** Binds the parameters of {@link #ifFree}, and returns the next parameter's index. */
    int bind(PreparedStatement statement, int firstIndex) throws SQLException {
        return marks.bind(statement, firstIndex);
    }

    /** Takes the row. Call this if a statement with {@link #ifFree} has changed nothing. */
    void awaitRow() throws SQLException {
        if (claim(FenceMarks.Wait.NEVER)) {
            return;
        }
        String obstacle = null;
        for (int round = 0; round < MAX_ROUNDS && obstacle == null; round++) {
            if (claimWithinGrace()) {
                return;
            }
            obstacle = endEarlierHolder();
        }
        if (obstacle != null) {
            wait.cannotEndTransaction(obstacle);
            LOG.warn(
                    "the holder with the token {} keeps waiting for the fence of \"{}\": it cannot end the transaction in its way, because {}",
                    wait.token().value(),
                    wait.resource(),
                    obstacle);
        }
        boolean _ = claim(FenceMarks.Wait.IF_VISIBLE);
    }

    private boolean claim(FenceMarks.Wait mode) throws SQLException {
        return wait.run(
                "SELECT " + marks.claim(mode),
                select -> {
                    marks.bind(select, 1);
                    try (ResultSet rows = select.executeQuery()) {
                        return rows.next() && rows.getBoolean(1);
                    }
                });
    }

    /** Queues for the row. A savepoint keeps a timeout from spoiling the caller's transaction. */
    private boolean claimWithinGrace() throws SQLException {
        inTransaction(SAVEPOINT);
        try {
            boolean _ =
                    wait.run(
                            LIMIT_TO_GRACE + "; SELECT " + marks.claim(FenceMarks.Wait.ALWAYS),
                            select -> {
                                marks.bind(select, 1);
                                return select.execute();
                            });
        } catch (SQLException failure) {
            if (!LOCK_TIMEOUT.equals(failure.getSQLState())) {
                throw failure;
            }
            inTransaction(UNDO, RELEASE);
            return false;
        }
        inTransaction(RESTORE_LIMITS, RELEASE);
        return true;
    }

    /** Returns what keeps this holder from ending the transaction, or null if that is over. */
    private @Nullable String endEarlierHolder() throws SQLException {
        if (IssuedTokens.find(wait.token())
                .filter(Hold::isHeld)
                .filter(Hold::isExclusive)
                .isEmpty()) {
            return "the token does not come from an exclusive lock that this process holds";
        }
        // A transaction keeps its first view of pg_stat_activity, which may lack the backend.
        Sql.execute(connection, "SELECT pg_stat_clear_snapshot()");
        inTransaction(SAVEPOINT);
        try {
            String obstacle = terminate();
            inTransaction(RELEASE);
            return obstacle;
        } catch (SQLException failure) {
            if (!INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
                throw failure;
            }
            inTransaction(UNDO, RELEASE);
            return "the database does not let the current role end it, as after SET ROLE";
        }
    }

    private @Nullable String terminate() throws SQLException {
        String obstacle =
                "that transaction shows no token: it is not guarded, has endFrozenTransactions off, or runs on a client before 0.7.0";
        boolean isOver = false;
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(terminateQuery())) {
            while (rows.next()) {
                String verdict = rows.getString(3);
                String other = "backend " + rows.getInt(1) + " with the token " + rows.getLong(2);
                switch (verdict) {
                    case "later" -> obstacle = other + " is not an earlier holder";
                    case "other lock" -> obstacle = other + " may hold another lock";
                    case "other login" -> obstacle = other + " belongs to another login";
                    default -> isOver = true;
                }
                if (verdict.equals("ended")) {
                    LOG.warn(
                            "the holder with the token {} has ended the transaction of {}, which had lost its lock and still blocked the fence of \"{}\"",
                            wait.token().value(),
                            other,
                            wait.resource());
                }
            }
        }
        return isOver ? null : obstacle;
    }

    /**
     * Chooses and signals in one statement, so that a pause of this process cannot come between. A
     * backend that names no lock could be another tenant's, so it must be the only candidate.
     */
    private String terminateQuery() {
        return """
            SELECT pid, token, CASE
              WHEN token >= %2$s THEN 'later'
              WHEN NOT (this_lock OR (no_lock AND candidates = 1)) THEN 'other lock'
              WHEN NOT EXISTS (SELECT 1 FROM pg_stat_activity AS activity
                WHERE activity.pid = marked.pid AND usename = session_user) THEN 'other login'
              WHEN pg_terminate_backend(pid) THEN 'ended'
              ELSE 'gone' END
            FROM (SELECT *, count(*) OVER () AS candidates FROM (%1$s) AS others) AS marked"""
                .formatted(marks.othersQuery(), wait.token().value());
    }

    /** Sends each statement by itself: the driver must recognize those that concern savepoints. */
    private void inTransaction(String... statements) throws SQLException {
        if (!connection.getAutoCommit()) {
            for (String sql : statements) {
                Sql.execute(connection, sql);
            }
        }
    }
}
