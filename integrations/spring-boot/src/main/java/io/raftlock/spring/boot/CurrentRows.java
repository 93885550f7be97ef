package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;

import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.LockOptions;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistentAttributeInterceptable;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies of entities as their session's connection sees the rows now. They are read in batches,
 * past all caches, by a second session that never writes.
 */
final class CurrentRows implements AutoCloseable {
    private static final int BATCH_SIZE = 500;

    private final SessionImplementor copies;
    private final IdentityHashMap<KnownEntity, Object> rows = new IdentityHashMap<>();
    private final boolean wasAutoCommit;

    CurrentRows(SessionImplementor session) {
        copies = (SessionImplementor) session.sessionWithOptions().connection().openSession();
        copies.setHibernateFlushMode(FlushMode.MANUAL);
        copies.setCacheMode(CacheMode.IGNORE);
        copies.setFetchBatchSize(BATCH_SIZE);
        // PostgreSQL reads large objects only in a transaction.
        wasAutoCommit =
                !session.isTransactionInProgress()
                        && copies.doReturningWork(connection -> connection.getAutoCommit());
        if (wasAutoCommit) {
            copies.doWork(connection -> connection.setAutoCommit(false));
        }
    }

    void read(Collection<KnownEntity> entities, LockMode lock) {
        Map<EntityPersister, List<KnownEntity>> byType = new LinkedHashMap<>();
        entities.forEach(e -> byType.computeIfAbsent(e.persister, p -> new ArrayList<>()).add(e));
        byType.forEach(
                (persister, all) -> {
                    for (int from = 0; from < all.size(); from += BATCH_SIZE) {
                        read(
                                persister,
                                all.subList(from, Math.min(all.size(), from + BATCH_SIZE)),
                                lock);
                    }
                });
    }

    private void read(EntityPersister persister, List<KnownEntity> batch, LockMode lock) {
        List<Object> found =
                copies.byMultipleIds(persister.getEntityName())
                        .with(CacheMode.IGNORE)
                        .with(new LockOptions(lock))
                        .withBatchSize(BATCH_SIZE)
                        .multiLoad(batch.stream().map(each -> each.id).toList());
        for (int i = 0; i < batch.size(); i++) {
            if (found.get(i) != null) {
                rows.put(batch.get(i), Hibernate.unproxy(found.get(i)));
            }
        }
    }

    /** Reads one collection with a lock. Returns null if its owner is gone. */
    @Nullable PersistentCollection<?> lockCollection(
            KnownEntity owner, CollectionPersister of, Object key) {
        String path = of.getRole().substring(of.getOwnerEntityPersister().getEntityName().length());
        String query =
                "FROM %s e LEFT JOIN FETCH e%s WHERE e = :owner"
                        .formatted(owner.persister.getEntityName(), path);
        EntityManager context = copies;
        context.createQuery(query, Object.class)
                .setParameter("owner", owner.entity)
                .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                .getResultList();
        return copies.getPersistenceContext().getCollection(new CollectionKey(of, key));
    }

    /** Returns the row's attributes before any callback has changed them; null if it is gone. */
    Object @Nullable [] stateOf(KnownEntity known) {
        Object copy = rows.get(known);
        if (copy == null) {
            return null;
        }
        if (copy instanceof PersistentAttributeInterceptable enhanced) {
            fetchLazyAttributes(known, enhanced);
        }
        EntityEntry entry = copies.getPersistenceContext().getEntry(copy);
        return entry == null || entry.getLoadedState() == null
                ? known.persister.getValues(copy)
                : entry.getLoadedState();
    }

    /** With bytecode enhancement, the entity may have loaded more attributes than its copy. */
    private static void fetchLazyAttributes(
            KnownEntity known, PersistentAttributeInterceptable copy) {
        for (String name : known.persister.getPropertyNames()) {
            if (Hibernate.isPropertyInitialized(known.entity, name)
                    && !Hibernate.isPropertyInitialized(copy, name)) {
                copy.$$_hibernate_getInterceptor().readObject(copy, name, null);
            }
        }
    }

    EntityValues values() {
        return new EntityValues(copies);
    }

    @Override
    public void close() {
        try {
            if (wasAutoCommit) {
                copies.doWork(connection -> connection.setAutoCommit(true));
            }
        } finally {
            copies.close();
        }
    }
}
