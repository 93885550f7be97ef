package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Locked methods that are called where a listener for the commit runs. */
@ExtendWith(OutputCaptureExtension.class)
class FinishedTransactionTest extends LedgerTests {
    private static final String WARNING = "joins a transaction that has ended";

    @Autowired private Propagations methods;

    @Test
    void onlyAMethodThatJoinsItIsWarnedOf(CapturedOutput output) {
        afterCommit(() -> methods.requiresNew(this::deposit));
        assertThat(balance()).isOne();
        assertThat(output.getAll()).doesNotContain(WARNING);

        afterCommit(() -> methods.required(() -> {}));
        afterCommit(() -> methods.required(() -> {}));
        assertThat(output.getAll()).containsOnlyOnce(WARNING).contains("REQUIRES_NEW");
    }

    private void afterCommit(Runnable listener) {
        TransactionSynchronization callback =
                new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        listener.run();
                    }
                };
        transactions.executeWithoutResult(
                caller -> TransactionSynchronizationManager.registerSynchronization(callback));
    }
}
