package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Rolls back a transaction that is about to commit inside a locked method whose lock is lost. The
 * transaction manager calls this after all other callbacks, whoever began the transaction. It also
 * tracks each {@link OpenTransaction}.
 */
final class CommitCheck implements TransactionExecutionListener {
    private final PlatformTransactionManager manager;
    private final List<PlatformTransactionManager> managers;

    private CommitCheck(
            PlatformTransactionManager manager, List<PlatformTransactionManager> managers) {
        this.manager = manager;
        this.managers = managers;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null) {
            OpenTransaction.begin(manager, managers, transaction);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        // Releasing a savepoint commits nothing.
        if (transaction.isNewTransaction()) {
            OpenTransaction open = OpenTransaction.active();
            if (open == null) {
                checkMethods();
            } else {
                open.checkBeforeCommit();
            }
            requireHeld();
            if (!transaction.isReadOnly()) {
                Hold.running().forEach(Hold::committing);
            }
            if (open != null) {
                open.commitFollows();
            }
        }
    }

    /** Throws if a locked method has lost its lock, or has changed an outdated entity. */
    static void checkMethods() {
        requireHeld();
        LockedCall.runningContexts().forEach(PersistenceContexts::check);
    }

    private static void requireHeld() {
        Hold.running().forEach(Hold::requireHeld);
        ReleaseAfterTransaction.requireAllHeld();
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        OpenTransaction.forget(transaction, failure);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        OpenTransaction.forget(transaction, failure);
    }

    /** Adds the check to every transaction manager; Spring Boot would add it only to its own. */
    static final class Installer implements BeanPostProcessor, PriorityOrdered {
        private final List<PlatformTransactionManager> managers = new CopyOnWriteArrayList<>();

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof PlatformTransactionManager platform
                    && bean instanceof ConfigurableTransactionManager manager) {
                List<TransactionExecutionListener> listeners =
                        new ArrayList<>(manager.getTransactionExecutionListeners());
                managers.add(platform);
                listeners.add(new CommitCheck(platform, managers));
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
