package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.concurrent.CompletableFuture;

/** Locked methods that are called from the last callbacks of a transaction. */
class FinishedTransactionTest extends LedgerTests {
    @Autowired private Propagations methods;
    @Autowired private TransactionMatrixTest.Callers callers;

    enum Callback {
        AFTER_COMMIT,
        /** Where a {@code @TransactionalEventListener} runs. */
        AFTER_COMPLETION,
        AFTER_ROLLBACK
    }

    @ParameterizedTest
    @EnumSource
    void eachCallHasCommittedWhenItReturns(Callback callback) {
        run(
                callback,
                transactions,
                () -> {
                    methods.required(this::deposit);
                    assertCommitted(1);
                    methods.nested(this::deposit);
                    assertCommitted(2);
                    methods.requiresNew(this::deposit);
                    assertCommitted(3);
                    methods.supports(this::deposit);
                    assertCommitted(4);
                    callers.locked(() -> callers.inTransaction(this::deposit));
                    assertCommitted(5);
                    callers.locked(this::deposit);
                    assertCommitted(6);
                });
    }

    @ParameterizedTest
    @EnumSource
    void aCallThatFailsIsRolledBack(Callback callback) {
        Runnable fails =
                () -> {
                    deposit();
                    throw new ArithmeticException();
                };

        assertThatThrownBy(() -> run(callback, transactions, () -> methods.required(fails)))
                .hasCauseInstanceOf(ArithmeticException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void aMethodThatNeedsItsCallersTransactionIsRefused() {
        assertThatThrownBy(
                        () ->
                                run(
                                        Callback.AFTER_COMMIT,
                                        transactions,
                                        () -> methods.mandatory(this::deposit)))
                .hasCauseInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void theTransactionOfAManagerThatIsNoBeanIsNotJoined() {
        var unknown = new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()));

        assertThatThrownBy(
                        () ->
                                run(
                                        Callback.AFTER_COMPLETION,
                                        unknown,
                                        () -> methods.required(this::deposit)))
                .cause()
                .hasMessageContaining("a transaction that has ended");
    }

    private void assertCommitted(long expected) {
        assertThat(isLocked()).isFalse();
        assertThat(CompletableFuture.supplyAsync(this::balance).join()).isEqualTo(expected);
    }

    /** Throws what the work has thrown, as a cause; Spring would only log it. */
    private static void run(Callback callback, TransactionTemplate caller, Runnable work) {
        Throwable[] failure = {new AssertionError("the callback has not run")};
        TransactionSynchronization listener =
                new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        if (callback == Callback.AFTER_COMMIT) {
                            failure[0] = catchThrowable(work::run);
                        }
                    }

                    @Override
                    public void afterCompletion(int status) {
                        if (callback != Callback.AFTER_COMMIT) {
                            failure[0] = catchThrowable(work::run);
                        }
                    }
                };
        caller.executeWithoutResult(
                transaction -> {
                    TransactionSynchronizationManager.registerSynchronization(listener);
                    if (callback == Callback.AFTER_ROLLBACK) {
                        transaction.setRollbackOnly();
                    }
                });
        if (failure[0] != null) {
            throw new IllegalStateException(failure[0]);
        }
    }
}
