package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps a locked method out of a transaction that has ended. In its last callbacks Spring still
 * lets methods join it, and their writes are committed after the lock's release, or never.
 */
final class EndedTransaction {
    private static final TransactionDefinition SUSPENSION =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    private EndedTransaction() {}

    /** Runs the call as if its caller had no transaction, if the caller's has ended. */
    @SuppressWarnings("try") // the resource is there to be closed
    static @Nullable Object runOutside(MethodInvocation invocation, LockedToken.Body call)
            throws Throwable {
        PlatformTransactionManager manager = OpenTransaction.managerOfEnded();
        if (manager == null) {
            requireNoneOfUnknownManager(invocation);
            return call.proceed();
        }
        TransactionStatus none = manager.getTransaction(SUSPENSION);
        try (LockedInterceptor.Scope resume = () -> manager.commit(none)) {
            return call.proceed();
        }
    }

    private static void requireNoneOfUnknownManager(MethodInvocation invocation) {
        if (TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isSynchronizationActive()
                && ReleaseAfterTransaction.wouldJoin(invocation)) {
            throw new IllegalStateException(
                    "@Locked method %s would join a transaction that has ended: give it @Transactional(propagation = REQUIRES_NEW), or make the transaction manager a bean"
                            .formatted(ClassUtils.getQualifiedMethodName(invocation.getMethod())));
        }
    }
}
