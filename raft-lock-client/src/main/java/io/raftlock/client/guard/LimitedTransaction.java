package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a holder's transaction from outlasting its hold, and tells it from a later transaction on
 * the same connection. This is for frameworks that begin and commit transactions themselves;
 * applications call {@link TableGuard#run}. For use by one thread at a time.
 *
 * <p>With auto-commit off, a framework calls:
 *
 * <ol>
 *   <li>{@link #abortOnLoss}, and {@link #limit} if the hold has a time limit or else {@link
 *       #limitIdleTime};
 *   <li>its guard, through {@link #awaitFence}, and then {@link #mark};
 *   <li>{@link #disarm} and {@link #verify} just before the commit, or {@link #beforeRollback};
 *   <li>{@link #close} and {@link #discardIfLost} after the commit or rollback, before the
 *       connection returns to its pool. If it may return with the commit, {@code close} comes just
 *       before that.
 * </ol>
 *
 * <p>Databases other than PostgreSQL, MySQL, MariaDB and H2 are neither limited nor verified, and
 * H2 cannot end an idle transaction.
 */
public final class LimitedTransaction implements AutoCloseable {
    /** How long a holder without a time limit waits for its fence. */
    static final Duration FENCE_WAIT = SessionLimits.IDLE_LIMIT.plus(SessionLimits.MARGIN);

    /** InnoDB's default wait for a row, less the error of its timer. */
    private static final Duration USUAL_ROW_WAIT = Duration.ofSeconds(49);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final int VALIDATION_SECONDS = 1;

    private final Connection connection;
    private final Product product;
    private final SessionLimits limits;
    private final TransactionMark mark;
    private final LossAbort abort;
    private @Nullable Duration timeLimit;

    /** When the idle limit was set, or null if it does not apply. */
    private @Nullable Long idleLimitNanos;

    private TransactionMark.Fate fate = TransactionMark.Fate.OPEN;
    private boolean hasFailedVerification;

    /** When the rollback began, or null. */
    private @Nullable Long failedNanos;

    /** Prepares for a transaction on the connection, and changes nothing yet. */
    public LimitedTransaction(Connection connection) throws SQLException {
        this.connection = connection;
        this.product = Product.of(connection);
        this.limits = new SessionLimits(connection, product);
        this.mark = new TransactionMark(connection, product);
        this.abort = new LossAbort(connection, mark);
    }

    SessionLimits limits() {
        return limits;
    }

    LossAbort lossAbort() {
        return abort;
    }

    /**
     * Aborts the connection, from another thread, as soon as the client learns that the token's
     * hold is lost. Does nothing for a token that was rebuilt from its number.
     */
    public void abortOnLoss(FencingToken token) {
        IssuedTokens.find(token).ifPresent(abort::arm);
    }

    /**
     * Ends the effect of {@link #abortOnLoss}, after any abort that has begun. Check afterwards
     * that the lock is still held.
     */
    public void disarm() {
        abort.disarm();
    }

    /**
     * Has the database end the connection's transaction if it stays idle for the time limit, and
     * any statement that waits for a row for that long. Stricter limits on statements stay in
     * force. MySQL and MariaDB round the limit up to whole seconds. A later call can only shorten
     * the limit.
     *
     * @param time the time limit of the hold
     */
    public void limit(Duration time) throws SQLException {
        if (timeLimit == null || time.compareTo(timeLimit) < 0) {
            mark.offerId(limits.limit(time));
            timeLimit = time;
            idleLimitNanos = null;
        }
    }

    /**
     * Has MySQL or MariaDB end the transaction if it stays idle, or leaves a result unread, for 60
     * seconds. Stricter limits stay in force. Does nothing if the transaction or the token's hold
     * has a time limit.
     */
    public void limitIdleTime(FencingToken token) throws SQLException {
        if (product.isMySqlFamily()
                && timeLimit == null
                && idleLimitNanos == null
                && IssuedTokens.timeLeft(token).isEmpty()) {
            limits.limitIdleTime();
            idleLimitNanos = System.nanoTime();
        }
    }

    /**
     * Returns whether a holder that has waited this long for its fence should extend its hold by
     * the whole time limit. Otherwise one frozen holder could make its successor fail too.
     */
    public static boolean isWorthRestart(Duration wait, Duration timeLimit) {
        return wait.multipliedBy(10).compareTo(timeLimit) > 0;
    }

    /**
     * Calls a guard, and returns its result. InnoDB gives up on a row before a frozen predecessor
     * has reached the idle limit, so the guard is then called again, unless the application has
     * chosen a shorter wait.
     */
    public <T extends @Nullable Object> T awaitFence(TableGuard.SqlFunction<T> guard)
            throws SQLException {
        return awaitFence(guard, /* isFirst= */ false);
    }

    /**
     * As {@link #awaitFence(TableGuard.SqlFunction)}.
     *
     * @param isFirst whether nothing precedes the guard, so that it can always be repeated
     */
    <T extends @Nullable Object> T awaitFence(TableGuard.SqlFunction<T> guard, boolean isFirst)
            throws SQLException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return mark.witnessing(guard);
            } catch (SQLException failure) {
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                if (idleLimitNanos == null
                        || !SqlErrors.isRowTimeoutOfMySql(failure)
                        || waited.compareTo(FENCE_WAIT) >= 0
                        || !(isFirst || mayGoOnAfter(waited))) {
                    throw failure;
                }
                // MariaDB can be told not to wait at all.
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private boolean mayGoOnAfter(Duration waited) throws SQLException {
        return waited.compareTo(USUAL_ROW_WAIT) >= 0
                && "0".equals(Sql.query(connection, "SELECT @@innodb_rollback_on_timeout"));
    }

    /** Records which transaction has raised the fence. Further calls do nothing. */
    public void mark() throws SQLException {
        mark.set();
    }

    /** As {@link #mark()}, with the id that a fence may have learned. */
    void mark(@Nullable String id) throws SQLException {
        mark.offerId(id);
        mark.set();
    }

    /**
     * Checks that the marked transaction is still open, so that a commit will store its work. Call
     * it once.
     *
     * @throws IllegalStateException if that transaction has ended
     * @throws SQLException if an earlier error has aborted it, or the database has disconnected
     */
    public void verify() throws SQLException {
        if (!mark.isCurrent()) {
            hasFailedVerification = true;
            throw ended(null);
        }
    }

    boolean hasFailedVerification() {
        return hasFailedVerification;
    }

    /** The work's failure is not the cause, because retries look at causes. */
    static IllegalStateException ended(@Nullable Throwable failure) {
        IllegalStateException ended =
                new IllegalStateException(
                        "the guarded transaction ended before its work did, so part of the work may have been committed: do not send COMMIT, ROLLBACK or DDL in it, and do not ignore SQL errors");
        if (failure != null) {
            ended.addSuppressed(failure);
        }
        return ended;
    }

    /**
     * Disarms, and finds out for {@link #earlyCommit} whether the work has committed by itself. The
     * transaction must be rolled back afterwards.
     */
    public void beforeRollback() {
        disarm();
        failedNanos = System.nanoTime();
        if (!abort.hasAborted()) {
            fate = mark.fate();
        }
    }

    /** Returns what {@link #beforeRollback} or an abort has found. */
    TransactionMark.Fate fate() {
        return abort.hasAborted() ? abort.fate() : fate;
    }

    /**
     * Returns what to throw in place of the work's failure, if {@link #beforeRollback} or an abort
     * has found that the rollback came too late for part of the work.
     */
    public Optional<IllegalStateException> earlyCommit(Throwable failure) {
        boolean hasCommitted =
                switch (fate()) {
                    case COMMITTED -> true;
                    case ENDED -> !SqlErrors.mayHaveRolledBack(failure);
                    case OPEN, ROLLED_BACK, UNKNOWN -> false;
                };
        return hasCommitted ? Optional.of(ended(failure)) : Optional.empty();
    }

    /**
     * Returns what to throw in place of a failure before the commit, if a hold that was passed to
     * {@link #abortOnLoss} is lost.
     */
    public Optional<LockLostException> loss(Throwable failure) {
        LockLostException loss = abort.loss();
        if (loss != null) {
            loss.addSuppressed(failure);
        }
        return Optional.ofNullable(loss);
    }

    /**
     * Returns what to throw in place of a failure before the commit, if the database may have
     * disconnected because of {@link #limitIdleTime}.
     */
    public Optional<SQLException> idleTimeout(Throwable failure) {
        long endNanos = failedNanos == null ? System.nanoTime() : failedNanos;
        if (idleLimitNanos == null
                || SqlErrors.hasCause(failure, SocketTimeoutException.class)
                || endNanos - idleLimitNanos < SessionLimits.IDLE_LIMIT.toNanos()
                || isConnected()) {
            return Optional.empty();
        }
        return Optional.of(
                new SQLNonTransientConnectionException(
                        "the database has ended the guarded transaction, most likely because it was idle or left a result unread for %s s: allow it more time with maxHold, which in TableGuard.run is the time limit"
                                .formatted(SessionLimits.IDLE_LIMIT.toSeconds()),
                        SqlErrors.CONNECTION_FAILURE,
                        failure));
    }

    private boolean isConnected() {
        try {
            return connection.isValid(VALIDATION_SECONDS);
        } catch (SQLException closed) {
            return false;
        }
    }

    /**
     * Aborts the connection of an ended transaction if the next holder may be about to end it. That
     * hits a backend of PostgreSQL and not a transaction, so it would fail the connection's next
     * user.
     *
     * @return whether it has aborted the connection
     */
    public boolean discardIfLost() {
        boolean isAtRisk = product == Product.POSTGRESQL && abort.loss() != null;
        if (isAtRisk) {
            new Disconnect(connection).discard();
        }
        return isAtRisk;
    }

    /**
     * Disarms, and restores the connection's settings. If that fails, aborts the connection, so
     * that nobody else gets it with these limits.
     */
    @Override
    public void close() throws SQLException {
        disarm();
        timeLimit = null;
        try {
            if (!connection.isClosed()) {
                limits.restore();
            }
        } catch (SQLException | RuntimeException failure) {
            new Disconnect(connection).discard();
            throw failure;
        }
    }
}
