package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;

import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Returns an ended JPA transaction's connection to the pool, and runs a call in its persistence
 * context if that is safe. Loaded only if Hibernate is present.
 */
final class EndedContext {
    static final String STATE_CLASS =
            "org.springframework.orm.jpa.JpaTransactionManager$JpaTransactionObject";
    static final String DATA_GETTER = "getTransactionData";

    private EndedContext() {}

    static @Nullable Object run(
            OpenTransaction ended,
            Object state,
            Map<Object, Object> suspended,
            MethodInvocation invocation,
            LockedToken.Body call)
            throws Throwable {
        // Only the dialect's data has the isolation level to which the connection must return.
        Method data = ReflectionUtils.findMethod(state.getClass(), DATA_GETTER);
        if (data == null
                || !(ended.manager instanceof JpaTransactionManager manager)
                || !(find(suspended, manager.getResourceFactory())
                        instanceof EntityManagerHolder holder)
                || !HibernateSessions.isSession(holder.getEntityManager())) {
            return call.proceed();
        }
        ReflectionUtils.makeAccessible(data);
        manager.getJpaDialect().cleanupTransaction(ReflectionUtils.invokeMethod(data, state));
        EntityManager context = holder.getEntityManager();
        releaseConnection(context, find(suspended, manager.getDataSource()));

        SessionImplementor session = HibernateSessions.of(context);
        if (!ended.isCommitted()
                || session.isDefaultReadOnly()
                || session.getFactory().getCurrentTenantIdentifierResolver() != null
                || EndedConnection.mayRoute(manager.getDataSource(), /* wasReadOnly= */ false)) {
            return call.proceed();
        }
        List<KnownEntity> entities =
                KnownEntity.storedIn(session).stream()
                        .map(e -> KnownEntity.of(session, e))
                        .toList();
        // The call must not save what others have changed since the commit.
        if (session.getActionQueue().hasAnyQueuedActions()
                || entities.stream().anyMatch(entity -> firstUnsaved(entity).isPresent())) {
            return call.proceed();
        }
        Object result =
                EndedTransaction.runWith(
                        manager.getResourceFactory(), new EntityManagerHolder(context), call);
        entities.forEach(entity -> requireSaved(entity, invocation));
        return result;
    }

    private static @Nullable Object find(Map<Object, Object> resources, @Nullable Object key) {
        return key == null
                ? null
                : resources.get(TransactionSynchronizationUtils.unwrapResourceIfNecessary(key));
    }

    private static void releaseConnection(EntityManager context, @Nullable Object exposed) {
        if (exposed instanceof ConnectionHolder holder) {
            if (holder.isOpen()) {
                // A callback is still using it, as a MyBatis session does.
                return;
            }
            // Makes the holder forget the connection, so that later callbacks ask the session.
            holder.requested();
            holder.released();
        }
        HibernateSessions.releaseConnection(context);
    }

    private static OptionalInt firstUnsaved(KnownEntity entity) {
        return entity.unsaved()
                .filter(i -> entity.persister.getPropertyUpdateability()[i])
                .findFirst();
    }

    /** What is unsaved now would be saved after the lock's release, or never. */
    private static void requireSaved(KnownEntity entity, MethodInvocation invocation) {
        OptionalInt unsaved = firstUnsaved(entity);
        if (unsaved.isPresent()) {
            String reason = "and has not saved it: make the method @Transactional";
            throw new ConcurrencyFailureException(
                    "@Locked method %s %s"
                            .formatted(
                                    ClassUtils.getQualifiedMethodName(invocation.getMethod()),
                                    entity.refuse(unsaved.getAsInt(), reason).getMessage()));
        }
    }
}
