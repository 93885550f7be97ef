package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Tells the transaction that has raised a fence from a later one on the same connection. Owned by
 * the transaction's thread, until a {@link LossAbort} asks for its fate.
 */
final class TransactionMark {
    static final String POSTGRESQL_ID = "SELECT txid_current()";

    /** Null while the transaction has changed nothing. */
    static final String H2_ID = "SELECT TRANSACTION_ID()";

    private static final int MYSQL_NO_SUCH_SAVEPOINT = 1305;

    /** What has become of the marked transaction, before its owner ends it. */
    enum Fate {
        /** Still open, so nothing was committed. */
        OPEN,
        /** Rolled back. Later statements may still have been committed with SQL text. */
        ROLLED_BACK,
        COMMITTED,
        /** Committed or rolled back: the database does not tell which. */
        ENDED,
        /** The database could not be asked. */
        UNKNOWN
    }

    /** The mark of the transaction whose guard is running on this thread. */
    private static final ScopedValue<TransactionMark> GUARDING = ScopedValue.newInstance();

    /** A fence that has this token only if the transaction has committed. */
    private record Witness(TokenColumn column, RowKey key, long token) {}

    private final Connection connection;
    private final Product product;
    private volatile boolean hasSavepoint;
    private volatile @Nullable String id;
    private volatile @Nullable Witness witness;

    TransactionMark(Connection connection, Product product) {
        this.connection = connection;
        this.product = product;
    }

    /** Calls a guard, whose fence can later tell a commit from a rollback. */
    <T extends @Nullable Object> T witnessing(TableGuard.SqlFunction<T> guard) throws SQLException {
        return ScopedValue.where(GUARDING, this).call(() -> guard.apply(connection));
    }

    /** Notes a raised fence. Only a hold's first cannot have had its token before. */
    static void fenceRaised(FencingToken token, TokenColumn column, RowKey key) {
        if (IssuedTokens.find(token).filter(Hold::noteFence).isPresent() && GUARDING.isBound()) {
            GUARDING.get().witness = new Witness(column, key, token.value());
        }
    }

    /** Spares {@link #set} its query, with an id that another statement has returned. */
    void offerId(@Nullable String known) {
        if (id == null) {
            id = known;
        }
    }

    /** Marks the current transaction, unless one is marked. */
    void set() throws SQLException {
        if (product.isMySqlFamily() && !hasSavepoint) {
            // MySQL shows no transaction id, but a savepoint ends with its transaction.
            Sql.execute(connection, "SAVEPOINT raft_lock_mark");
            hasSavepoint = true;
        } else if (id == null) {
            id = currentId();
        }
    }

    private @Nullable String currentId() throws SQLException {
        return switch (product) {
            case POSTGRESQL -> Sql.query(connection, POSTGRESQL_ID);
            case H2 -> Sql.query(connection, H2_ID);
            case MYSQL, MARIADB, SQL_SERVER, SQLITE, OTHER -> null;
        };
    }

    /** Returns false if the marked transaction has ended. This uses the mark up. */
    boolean isCurrent() throws SQLException {
        String marked = id;
        boolean isCurrent =
                hasSavepoint ? releaseSavepoint() : marked == null || marked.equals(currentId());
        hasSavepoint = false;
        id = null;
        return isCurrent;
    }

    private boolean releaseSavepoint() throws SQLException {
        try {
            Sql.execute(connection, "RELEASE SAVEPOINT raft_lock_mark");
            return true;
        } catch (SQLException failure) {
            if (failure.getErrorCode() == MYSQL_NO_SUCH_SAVEPOINT) {
                return false;
            }
            throw failure;
        }
    }

    /** Finds out the fate of a transaction that is about to be rolled back, and may do that. */
    Fate fate() {
        String marked = id;
        try {
            if (product == Product.POSTGRESQL && marked != null) {
                return postgreSqlFate("SELECT txid_status(" + Long.parseLong(marked) + ")");
            }
            boolean hadConflict = hasSavepoint && wasLastErrorAConflict();
            if (isCurrent()) {
                return Fate.OPEN;
            }
            Witness fence = witness;
            if (fence != null) {
                long stored = fence.column.readSnapshot(connection, fence.key).orElse(0);
                if (stored >= fence.token) {
                    return stored == fence.token ? Fate.COMMITTED : Fate.ENDED;
                }
            }
            return hadConflict ? Fate.ROLLED_BACK : Fate.ENDED;
        } catch (SQLException disconnected) {
            return Fate.UNKNOWN;
        }
    }

    private boolean wasLastErrorAConflict() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet errors = statement.executeQuery("SHOW ERRORS LIMIT 1")) {
            return errors.next() && SqlErrors.isConflictOfMySql(errors.getInt("Code"));
        }
    }

    private Fate postgreSqlFate(String query) throws SQLException {
        String status;
        try {
            status = Sql.query(connection, query);
        } catch (SQLException afterError) {
            // Then PostgreSQL answers no query until the rollback.
            Sql.execute(connection, "ROLLBACK");
            status = Sql.query(connection, query);
        }
        return switch (String.valueOf(status)) {
            case "in progress" -> Fate.OPEN;
            case "committed" -> Fate.COMMITTED;
            default -> Fate.ROLLED_BACK;
        };
    }
}
