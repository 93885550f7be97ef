package io.raftlock.client.guard;

import io.raftlock.client.LockLostException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.internal.bridge.ApiAccess;

import java.sql.SQLException;
import java.util.Optional;

/** A guarded transaction that has failed before its commit, and is about to be rolled back. */
record FailedWork(LimitedTransaction transaction, WorkConnection view, String lockName) {

    /** Throws if the failure hides what the caller needs to know. */
    void throwIfMisleading(Exception failure) throws SQLException {
        if (transaction.hasFailedVerification()) {
            return;
        }
        requireNoEarlyCommit(failure);
        if (failure instanceof LockLostException
                || failure instanceof StaleTokenException
                || failure instanceof OutcomeUnknownException) {
            return;
        }
        Optional<LockLostException> loss = transaction.loss(failure);
        if (loss.isPresent()) {
            throw loss.get();
        }
        if (SqlErrors.hasCause(failure, SQLException.class)) {
            Optional<SQLException> idleTimeout = transaction.idleTimeout(failure);
            if (idleTimeout.isPresent()) {
                throw idleTimeout.get();
            }
        }
        if (failure instanceof SQLException error) {
            throw SqlErrors.standardize(error);
        }
    }

    /**
     * Throws if the work has committed by itself, or may have. Where the database does not tell,
     * the text of the work's statements decides.
     */
    private void requireNoEarlyCommit(Exception failure) {
        TransactionMark.Fate fate = transaction.fate();
        if (fate == TransactionMark.Fate.OPEN) {
            return;
        }
        // The work may have replaced the error with which the database has rolled back.
        boolean hasConflict = view.hasSeenRollback() || SqlErrors.mayHaveRolledBack(failure);
        if (fate == TransactionMark.Fate.COMMITTED
                || (fate == TransactionMark.Fate.ENDED && !hasConflict)) {
            throw LimitedTransaction.ended(failure);
        }
        if (view.mayHaveCommitted() && !(hasConflict && fate == TransactionMark.Fate.ROLLED_BACK)) {
            RuntimeException unknown =
                    ApiAccess.get()
                            .outcomeUnknown(
                                    "the transaction under the lock \"%s\" has failed after a statement that can commit by itself, so part of the work may have been committed: check the data before you repeat the work"
                                            .formatted(lockName));
            unknown.addSuppressed(failure);
            throw unknown;
        }
    }
}
