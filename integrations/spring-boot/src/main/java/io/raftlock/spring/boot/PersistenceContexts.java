package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps entities that were read before a lock was acquired away from the locked method, or warns of
 * them. JPA returns such an entity as it was, whatever the last holder has written since.
 */
final class PersistenceContexts {
    private static final Logger LOG = LoggerFactory.getLogger(PersistenceContexts.class);
    private static final boolean HAS_HIBERNATE =
            LockedInterceptor.isPresent("org.hibernate.engine.spi.SessionImplementor");

    private final boolean isFresh;
    private final AtomicBoolean hasWarnedOfView = new AtomicBoolean();
    private final Set<String> warnedMethods = ConcurrentHashMap.newKeySet();

    PersistenceContexts(boolean isFresh) {
        this.isFresh = isFresh;
    }

    /** Prepares a call, before it waits for its lock. */
    LockedInterceptor.Scope enter(MethodInvocation invocation) {
        Map<EntityManagerFactory, EntityManagerHolder> open = openContexts();
        if (open.isEmpty()) {
            return () -> {};
        }
        String method = ClassUtils.getQualifiedMethodName(invocation.getMethod());
        if (TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.isActualTransactionActive()) {
            // The context belongs to the caller's transaction, and cannot be replaced.
            if (ReleaseAfterTransaction.joinsCurrentTransaction(invocation)
                    && open.values().stream().anyMatch(PersistenceContexts::mayHaveEntities)
                    && warnedMethods.add(method)) {
                LOG.warn(
                        "@Locked method {} joins a transaction that has read JPA entities before"
                                + " the lock was acquired, so it may overwrite updates; begin the"
                                + " transaction in the locked method, or flush and then refresh"
                                + " the entities there",
                        method);
            }
            return () -> {};
        }
        if (isFresh) {
            return replace(open);
        }
        if (!hasWarnedOfView.getAndSet(true)) {
            LOG.warn(
                    "@Locked method {} shares its caller's JPA persistence context, so it may"
                            + " overwrite updates with entities that were read before the lock was"
                            + " acquired; set raft-lock.locked.fresh-persistence-context=true or"
                            + " spring.jpa.open-in-view=false",
                    method);
        }
        return () -> {};
    }

    private static Map<EntityManagerFactory, EntityManagerHolder> openContexts() {
        Map<EntityManagerFactory, EntityManagerHolder> open = new LinkedHashMap<>();
        TransactionSynchronizationManager.getResourceMap()
                .forEach(
                        (key, value) -> {
                            // Subclasses belong to Hibernate's native transaction manager.
                            if (key instanceof EntityManagerFactory factory
                                    && value.getClass() == EntityManagerHolder.class) {
                                open.put(factory, (EntityManagerHolder) value);
                            }
                        });
        return open;
    }

    private static boolean mayHaveEntities(EntityManagerHolder context) {
        return !HAS_HIBERNATE || Sessions.mayHaveEntities(context.getEntityManager());
    }

    private static LockedInterceptor.Scope replace(
            Map<EntityManagerFactory, EntityManagerHolder> open) {
        Map<EntityManagerFactory, EntityManagerHolder> fresh = new LinkedHashMap<>();
        open.forEach(
                (factory, context) -> {
                    if (HAS_HIBERNATE) {
                        Sessions.releaseConnection(context.getEntityManager());
                    }
                    fresh.put(factory, new EntityManagerHolder(factory.createEntityManager()));
                });
        fresh.forEach(PersistenceContexts::rebind);
        return () -> {
            open.forEach(PersistenceContexts::rebind);
            for (EntityManagerHolder context : fresh.values()) {
                EntityManagerFactoryUtils.closeEntityManager(context.getEntityManager());
            }
        };
    }

    private static void rebind(EntityManagerFactory factory, EntityManagerHolder context) {
        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        TransactionSynchronizationManager.bindResource(factory, context);
    }

    /** What needs Hibernate. */
    private static final class Sessions {
        static boolean mayHaveEntities(EntityManager entities) {
            return !(entities.getDelegate() instanceof SessionImplementor session)
                    || session.getStatistics().getEntityCount() > 0;
        }

        /**
         * Returns an idle session's connection to the pool; it takes another when it needs one.
         * Otherwise the requests that wait for the lock could keep all connections from its holder.
         */
        static void releaseConnection(EntityManager entities) {
            if (entities.getDelegate() instanceof SessionImplementor session
                    && !session.isJoinedToTransaction()) {
                LogicalConnectionImplementor connection =
                        session.getJdbcCoordinator().getLogicalConnection();
                if (connection.isPhysicallyConnected()
                        && !connection.getResourceRegistry().hasRegisteredResources()) {
                    connection.manualDisconnect();
                }
            }
        }
    }
}
