package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;

import org.aopalliance.intercept.MethodInvocation;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.util.ArrayList;
import java.util.List;

/**
 * The JPA entities that one call finds in place when it gets its lock. JPA returns such an entity
 * as it was read, whatever other holders have written since. So these are brought up to date, and
 * the call is refused if it changes one for which that is impossible. Used by the call's thread.
 */
final class PersistenceContexts {
    static final boolean HAS_HIBERNATE =
            LockedInterceptor.isPresent("org.hibernate.engine.spi.SessionImplementor");

    /** Entities that are older than the lock. */
    interface Watch {
        /** Compares them with their rows, and updates those that it can. */
        default void refresh() {}

        /** Throws if the method has changed what is out of date. */
        default void check() {}

        /** Throws if a flush would overwrite a row that the method has not seen. */
        default void beforeFlush() {}

        /** As {@link #check}, once the method has ended. */
        default void finish() {
            check();
            beforeFlush();
        }

        /** Hands the entities back to the caller, even if the call has been refused. */
        default void leave() {}
    }

    private final MethodInvocation invocation;
    private final boolean isStrict;
    private final List<EntityManager> callers = bound();
    private final List<Watch> watches = new ArrayList<>();

    /** Looks at the caller's contexts, before a transaction is suspended or the lock is awaited. */
    PersistenceContexts(MethodInvocation invocation, boolean isStrict) {
        this.invocation = invocation;
        this.isStrict = isStrict;
        releaseIdleConnections();
    }

    /**
     * Returns the connections of the caller's contexts to the pool, unless it has a transaction.
     */
    void releaseIdleConnections() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.isActualTransactionActive()
                && OpenTransaction.ended() == null) {
            callers.stream()
                    .filter(PersistenceContexts::isHibernate)
                    .forEach(context -> HibernateSessions.releaseConnection(context));
        }
    }

    static List<EntityManager> bound() {
        List<EntityManager> all = new ArrayList<>();
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder) {
                try {
                    all.add(holder.getEntityManager());
                } catch (IllegalStateException stateless) {
                    // Spring 7 has a holder without a context for Hibernate's stateless sessions.
                }
            }
        }
        return all;
    }

    private static boolean isHibernate(EntityManager context) {
        return HAS_HIBERNATE && HibernateSessions.isSession(context);
    }

    /** Prepares for the method's body. Closing the result checks what the body has changed. */
    LockedInterceptor.Scope enter(boolean hasOwnTransaction) {
        List<EntityManager> current = bound();
        watches.clear();
        for (EntityManager context : callers) {
            boolean isShared = current.contains(context);
            if (isHibernate(context)) {
                watches.add(
                        isShared
                                ? HibernateSessions.shared(
                                        context, hasOwnTransaction, invocation.getArguments())
                                : HibernateSessions.suspended(context));
            } else if (isShared && isStrict) {
                throw new IllegalStateException(
                        "@Locked method %s would share its caller's persistence context, which only Hibernate can bring up to date: turn off spring.jpa.open-in-view, and begin the transaction in the locked method"
                                .formatted(method()));
            }
        }
        if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            for (EntityManager context : current) {
                if (isHibernate(context)) {
                    watches.addAll(
                            HibernateSessions.detached(
                                    context, callers, invocation.getArguments()));
                }
            }
        }
        try {
            refresh();
        } catch (RuntimeException failure) {
            watches.forEach(Watch::leave);
            throw failure;
        }
        return () -> {
            try {
                refusing(() -> watches.forEach(Watch::finish));
            } finally {
                watches.forEach(Watch::leave);
            }
        };
    }

    void refresh() {
        refusing(() -> watches.forEach(Watch::refresh));
    }

    void check() {
        refusing(() -> watches.forEach(Watch::check));
    }

    void beforeFlush() {
        refusing(() -> watches.forEach(Watch::beforeFlush));
    }

    List<Watch> watches() {
        return watches;
    }

    /** Keeps a refused transaction from committing, whoever catches the exception. */
    private void refusing(Runnable step) {
        try {
            step.run();
        } catch (Refusal refusal) {
            RuntimeException failure =
                    new ConcurrencyFailureException(
                            "@Locked method %s %s".formatted(method(), refusal.getMessage()));
            if (TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(new Veto(failure));
            }
            throw failure;
        }
    }

    private String method() {
        return ClassUtils.getQualifiedMethodName(invocation.getMethod());
    }

    /** Why a {@link Watch} refuses the call. The message continues the method's name. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

    private record Veto(RuntimeException failure) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            throw failure;
        }
    }
}
