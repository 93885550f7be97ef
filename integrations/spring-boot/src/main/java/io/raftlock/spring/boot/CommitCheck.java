package io.raftlock.spring.boot;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

import java.util.ArrayList;
import java.util.List;

/**
 * Rolls back a transaction that is about to commit inside a locked method whose lock is lost. The
 * transaction manager calls this after all other callbacks, whoever began the transaction.
 */
final class CommitCheck implements TransactionExecutionListener {

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        // Releasing a savepoint commits nothing.
        if (transaction.isNewTransaction()) {
            Hold.running().forEach(Hold::requireHeld);
            ReleaseAfterTransaction.requireAllHeld();
            if (!transaction.isReadOnly()) {
                Hold.running().forEach(Hold::committing);
            }
        }
    }

    /** Adds the check to every transaction manager; Spring Boot would add it only to its own. */
    static final class Installer implements BeanPostProcessor, PriorityOrdered {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof PlatformTransactionManager
                    && bean instanceof ConfigurableTransactionManager manager) {
                List<TransactionExecutionListener> listeners =
                        new ArrayList<>(manager.getTransactionExecutionListeners());
                listeners.add(new CommitCheck());
                manager.setTransactionExecutionListeners(listeners);
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return Ordered.LOWEST_PRECEDENCE;
        }
    }
}
