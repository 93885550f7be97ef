package io.raftlock.spring.boot;

import io.raftlock.client.LockLostException;

import org.aopalliance.intercept.MethodInvocation;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.util.Objects;

/**
 * Holds a lock until the transaction of the caller has ended. Released before, others would read
 * what the transaction is about to change. Not a record: one transaction may have several for the
 * same lock.
 */
final class ReleaseAfterTransaction implements TransactionSynchronization {
    private static final TransactionAttributeSource ATTRIBUTES =
            new AnnotationTransactionAttributeSource(/* publicMethodsOnly= */ false);

    private final Hold hold;

    private ReleaseAfterTransaction(Hold hold) {
        this.hold = hold;
    }

    /** Makes the current transaction a user of the hold, if the method is going to run in it. */
    static void registerIfJoined(Hold hold, MethodInvocation invocation) {
        if (joinsCurrentTransaction(invocation)) {
            TransactionSynchronizationManager.registerSynchronization(
                    new ReleaseAfterTransaction(hold));
            hold.retainForTransaction();
        }
    }

    private static boolean joinsCurrentTransaction(MethodInvocation invocation) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && wouldJoin(invocation);
    }

    /** Returns whether the method runs in its caller's transaction, if there is one. */
    static boolean wouldJoin(MethodInvocation invocation) {
        Class<?> target = Objects.requireNonNull(invocation.getThis()).getClass();
        TransactionAttribute attribute =
                ATTRIBUTES.getTransactionAttribute(invocation.getMethod(), target);
        if (attribute == null) {
            return true;
        }
        return switch (attribute.getPropagationBehavior()) {
            case TransactionDefinition.PROPAGATION_NOT_SUPPORTED -> false;
            // The method's own transaction has begun already if its advice comes first.
            case TransactionDefinition.PROPAGATION_REQUIRES_NEW ->
                    ClassUtils.getQualifiedMethodName(invocation.getMethod(), target)
                            .equals(TransactionSynchronizationManager.getCurrentTransactionName());
            default -> true;
        };
    }

    /** Throws if a lock that the current transaction holds was lost. */
    static void requireAllHeld() {
        if (!Hold.retained().isEmpty()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            for (var each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof ReleaseAfterTransaction release) {
                    release.hold.requireHeld();
                }
            }
        }
    }

    /** Rolls back if the lock was lost, also with a transaction manager that is not a bean. */
    @Override
    public void beforeCommit(boolean readOnly) {
        hold.requireHeld();
    }

    /** After a rollback, it does not matter whether the lock was lost. */
    @Override
    public void afterCompletion(int status) {
        try {
            hold.releaseForTransaction();
        } catch (LockLostException lost) {
            OpenTransaction ended = OpenTransaction.ended();
            // The rollback of an aborted connection fails, which Spring takes for unknown.
            if (status != STATUS_ROLLED_BACK && (ended == null || ended.isCommitSent())) {
                throw lost;
            }
        }
    }
}
