package io.raftlock.spring.boot;

import io.raftlock.client.guard.LimitedTransaction;
import io.raftlock.protocol.OneLine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.PlatformTransactionManager;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The connections on which one transaction has limits or guards. Owned by its thread. */
final class GuardedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedConnections.class);

    /**
     * One of them.
     *
     * @param isKept whether it certainly stays with the transaction until the last callback
     */
    private record Entry(Connection connection, LimitedTransaction transaction, boolean isKept) {}

    private final PlatformTransactionManager manager;
    private final List<Entry> entries = new ArrayList<>();
    private boolean isBroken;

    GuardedConnections(PlatformTransactionManager manager) {
        this.manager = manager;
    }

    @SuppressWarnings("ReferenceEquality") // a pool's proxies may equal their targets
    LimitedTransaction of(Connection connection) throws SQLException {
        for (Entry entry : entries) {
            if (entry.connection == connection) {
                return entry.transaction;
            }
        }
        LimitedTransaction transaction = new LimitedTransaction(connection);
        entries.add(
                new Entry(
                        connection,
                        transaction,
                        TransactionConnections.isKeptAfterCommit(manager, connection)));
        return transaction;
    }

    /** Returns whether one may go back to its pool with the commit or rollback. */
    boolean mayBeReturnedAtCommit() {
        return entries.stream().anyMatch(entry -> !entry.isKept);
    }

    void disarm() {
        entries.forEach(entry -> entry.transaction.disarm());
    }

    void beforeRollback() {
        entries.forEach(entry -> entry.transaction.beforeRollback());
    }

    /** Throws if a commit would not store the work that followed the guard, or not only that. */
    void verify() {
        try {
            for (Entry entry : entries) {
                entry.transaction.verify();
            }
        } catch (SQLException failure) {
            // After a TransactionException, Spring would not roll back.
            throw new DataAccessResourceFailureException(
                    "the transaction of a @Locked method cannot commit, because the database has ended it: do not ignore SQL errors in it",
                    failure);
        }
    }

    /** Restores the connections that are kept, or the others. Returns the last failure. */
    @Nullable Exception restore(boolean areKept) {
        Exception lastFailure = null;
        for (Entry entry : entries) {
            try {
                if (entry.isKept == areKept) {
                    entry.transaction.close();
                }
            } catch (SQLException | RuntimeException failure) {
                lastFailure = failure;
                LOG.warn(
                        "closed a connection whose limits could not be restored: {}",
                        OneLine.of(failure.toString()));
            }
        }
        return lastFailure;
    }

    /**
     * Discards the connections that the next holder may be about to end.
     *
     * @param hasFailed whether the commit or rollback has thrown
     */
    void finish(boolean hasFailed) {
        isBroken = hasFailed;
        for (Entry entry : entries) {
            isBroken |= entry.isKept && entry.transaction.discardIfLost();
        }
    }

    /** Returns whether the ended transaction may have left a connection unusable. */
    boolean isBroken() {
        return isBroken;
    }

    /** Returns what to throw in place of the failure, if its rollback came too late. */
    Optional<IllegalStateException> earlyCommit(Throwable failure) {
        return entries.stream()
                .flatMap(entry -> entry.transaction.earlyCommit(failure).stream())
                .findFirst();
    }

    /** Returns why a connection was gone before the commit, if that is this library's doing. */
    Optional<RuntimeException> explainDisconnect(Throwable failure) {
        Optional<IllegalStateException> commit = earlyCommit(failure);
        if (commit.isPresent()) {
            return Optional.of(commit.get());
        }
        for (Entry entry : entries) {
            Optional<? extends RuntimeException> loss = entry.transaction.loss(failure);
            if (loss.isPresent()) {
                return Optional.of(loss.get());
            }
            Optional<SQLException> idle = entry.transaction.idleTimeout(failure);
            if (idle.isPresent()) {
                return Optional.of(
                        new DataAccessResourceFailureException(
                                idle.get().getMessage(), idle.get()));
            }
        }
        return Optional.empty();
    }
}
