package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;

import org.hibernate.ConnectionReleaseMode;
import org.hibernate.FlushMode;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.transaction.spi.TransactionStatus;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

/** The way from JPA to the classes that need Hibernate, and are loaded only if it is present. */
final class HibernateSessions {
    private HibernateSessions() {}

    static boolean isSession(EntityManager context) {
        return context.getDelegate() instanceof SessionImplementor;
    }

    static SessionImplementor of(EntityManager context) {
        return (SessionImplementor) context.getDelegate();
    }

    static boolean canCommit(SessionImplementor session) {
        return session.getTransactionCoordinator().getTransactionDriverControl().getStatus()
                == TransactionStatus.ACTIVE;
    }

    static PersistenceContexts.Watch shared(
            EntityManager context, boolean hasOwnTransaction, @Nullable Object[] arguments) {
        return new SharedEntities(
                context, hasOwnTransaction, PassedEntities.in(of(context), arguments));
    }

    static PersistenceContexts.Watch suspended(EntityManager context) {
        return new SuspendedEntities(of(context));
    }

    /** Finds the entities in the arguments that no context manages. */
    static List<PersistenceContexts.Watch> detached(
            EntityManager context, List<EntityManager> callers, @Nullable Object[] arguments) {
        SessionImplementor session = of(context);
        List<KnownEntity> found = new ArrayList<>();
        for (Object entity : PassedEntities.in(session, arguments)) {
            if (!manages(context, entity)
                    && callers.stream().noneMatch(other -> manages(other, entity))) {
                EntityPersister persister = session.getEntityPersister(null, entity);
                Object id = persister.getIdentifier(entity, session);
                if (id != null) {
                    found.add(new KnownEntity(session, persister, id, entity));
                }
            }
        }
        return found.isEmpty() ? List.of() : List.of(new DetachedArguments(session, found));
    }

    private static boolean manages(EntityManager context, Object entity) {
        return isSession(context) && of(context).getPersistenceContext().isEntryFor(entity);
    }

    /** Returns the manager's data source, if its session keeps its connection after a commit. */
    static @Nullable DataSource sourceOfKeptConnection(PlatformTransactionManager manager) {
        SessionImplementor session = sessionOf(manager);
        return session != null
                        && session.getJdbcCoordinator()
                                        .getLogicalConnection()
                                        .getConnectionHandlingMode()
                                        .getReleaseMode()
                                == ConnectionReleaseMode.ON_CLOSE
                ? ((JpaTransactionManager) manager).getDataSource()
                : null;
    }

    /** Flushes the manager's session, if it has one, and fails as the manager's commit would. */
    static void flushAsCommitWould(PlatformTransactionManager manager) {
        SessionImplementor session = sessionOf(manager);
        if (session != null
                && session.getHibernateFlushMode() != FlushMode.MANUAL
                && canCommit(session)) {
            try {
                session.flush();
            } catch (RuntimeException failure) {
                throw DataAccessUtils.translateIfNecessary(
                        failure, ((JpaTransactionManager) manager).getJpaDialect());
            }
        }
    }

    private static @Nullable SessionImplementor sessionOf(PlatformTransactionManager manager) {
        return manager instanceof JpaTransactionManager jpa
                        && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                                instanceof EntityManagerHolder holder
                        && isSession(holder.getEntityManager())
                ? of(holder.getEntityManager())
                : null;
    }

    /**
     * Returns an idle session's connection to the pool; it takes another when it needs one.
     * Otherwise the requests that wait for the lock could keep all connections from its holder.
     */
    static void releaseConnection(EntityManager context) {
        SessionImplementor session = of(context);
        if (!session.isJoinedToTransaction()) {
            LogicalConnectionImplementor connection =
                    session.getJdbcCoordinator().getLogicalConnection();
            if (connection.isPhysicallyConnected()
                    && !connection.getResourceRegistry().hasRegisteredResources()) {
                connection.manualDisconnect();
            }
        }
    }
}
