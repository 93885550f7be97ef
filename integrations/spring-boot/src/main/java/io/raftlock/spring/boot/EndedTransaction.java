package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a locked method out of a transaction that has ended. In its last callbacks Spring still
 * lets methods join it, and their writes are committed after the lock's release, or never.
 *
 * <p>It also keeps its connection until then. If calls needed a second one, those that wait for the
 * lock could leave none for its holder.
 */
final class EndedTransaction {
    private static final TransactionDefinition SUSPENSION =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    private EndedTransaction() {}

    /** Runs the call as if its caller had no transaction, if the caller's has ended. */
    @SuppressWarnings("try") // the resource is there to be closed
    static @Nullable Object runOutside(MethodInvocation invocation, LockedToken.Body call)
            throws Throwable {
        OpenTransaction ended = OpenTransaction.ended();
        if (ended == null) {
            requireNoneOfUnknownManager(invocation);
            return call.proceed();
        }
        Map<Object, Object> suspended =
                new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        TransactionStatus none = ended.manager.getTransaction(SUSPENSION);
        try (LockedInterceptor.Scope resume = () -> ended.manager.commit(none)) {
            suspended.keySet().removeIf(TransactionSynchronizationManager::hasResource);
            Object state = ended.settledState();
            if (state != null && LockedCall.HAS_JDBC) {
                if (EndedConnection.isOf(ended.manager)) {
                    return EndedConnection.run(ended, state, suspended, call);
                }
                if (LockedInterceptor.HAS_JPA && PersistenceContexts.HAS_HIBERNATE) {
                    return EndedContext.run(ended, state, suspended, invocation, call);
                }
            }
            return call.proceed();
        }
    }

    /**
     * Runs the call with a resource bound to the thread, as open-in-view does. A manager begins its
     * transactions on such a resource, unless synchronization has claimed it first.
     */
    @SuppressWarnings("try") // the resource is there to be closed
    static @Nullable Object runWith(Object key, Object holder, LockedToken.Body call)
            throws Throwable {
        boolean wasSynchronized = TransactionSynchronizationManager.isSynchronizationActive();
        TransactionSynchronizationManager.bindResource(key, holder);
        if (wasSynchronized) {
            TransactionSynchronizationManager.clearSynchronization();
        }
        try (LockedInterceptor.Scope unbind =
                () -> TransactionSynchronizationManager.unbindResource(key)) {
            return call.proceed();
        } finally {
            if (wasSynchronized) {
                TransactionSynchronizationManager.initSynchronization();
            }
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
