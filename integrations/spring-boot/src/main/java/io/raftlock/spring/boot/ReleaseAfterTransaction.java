package io.raftlock.spring.boot;

import io.raftlock.client.LockLostException;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.lang.reflect.Method;

/**
 * Holds a lock until the transaction of the caller has ended. Released before, others would read
 * what the transaction is about to change. Not a record: one transaction may have several for the
 * same lock.
 */
final class ReleaseAfterTransaction implements TransactionSynchronization {
    private static final TransactionAttributeSource ATTRIBUTES =
            new AnnotationTransactionAttributeSource();

    private final HeldLock lock;

    private ReleaseAfterTransaction(HeldLock lock) {
        this.lock = lock;
    }

    /**
     * Leaves the release to the transaction of the caller.
     *
     * @return false if there is none, so that the lock is to be released at once
     */
    static boolean register(HeldLock lock, Method method, Class<?> targetClass) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()
                || isIndependent(ATTRIBUTES.getTransactionAttribute(method, targetClass))) {
            return false;
        }
        TransactionSynchronizationManager.registerSynchronization(
                new ReleaseAfterTransaction(lock));
        return true;
    }

    /** Returns whether the method does not run in the transaction of its caller. */
    private static boolean isIndependent(@Nullable TransactionAttribute attribute) {
        return attribute != null
                && (attribute.getPropagationBehavior()
                                == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        || attribute.getPropagationBehavior()
                                == TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    }

    /** Rolls back if the lock was lost. */
    @Override
    public void beforeCommit(boolean readOnly) {
        lock.requireHeld();
    }

    /** After a rollback, it does not matter whether the lock was lost. */
    @Override
    public void afterCompletion(int status) {
        try {
            lock.release();
        } catch (LockLostException lost) {
            if (status != STATUS_ROLLED_BACK) {
                throw lost;
            }
        }
    }
}
