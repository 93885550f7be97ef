package io.raftlock.spring.boot;

import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.SessionImplementor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The detached entities among a locked method's arguments. They cannot be updated, because nothing
 * tells an old value from one that the caller has set. So the method may change one only if it
 * matches its row, and must then save it.
 */
final class DetachedArguments implements PersistenceContexts.Watch {
    private final SessionImplementor session;
    private final List<KnownEntity> entities;
    private final Set<KnownEntity> stored = new HashSet<>();
    private final Set<KnownEntity> differing = new HashSet<>();

    DetachedArguments(SessionImplementor session, List<KnownEntity> entities) {
        this.session = session;
        this.entities = entities;
    }

    @Override
    public void refresh() {
        // Once the method has saved an entity, its row no longer says anything about the past.
        List<KnownEntity> unchanged =
                entities.stream().filter(e -> e.changed().findAny().isEmpty()).toList();
        try (CurrentRows rows = new CurrentRows(session)) {
            rows.read(unchanged, LockMode.NONE);
            for (KnownEntity entity : unchanged) {
                Object[] row = rows.stateOf(entity);
                if (row != null) {
                    stored.add(entity);
                    if (!matches(entity, row, rows.values())) {
                        differing.add(entity);
                    }
                }
            }
        }
    }

    private static boolean matches(KnownEntity entity, Object[] row, EntityValues rowValues) {
        if (entity.persister.isVersioned()) {
            int version = entity.version;
            return entity.type(version).isEqual(entity.state()[version], row[version]);
        }
        return entity.attributes()
                .filter(i -> entity.persister.getPropertyUpdateability()[i])
                .filter(i -> !entity.type(i).isCollectionType())
                .filter(i -> !EntityValues.isUnknown(entity.imageBefore(i)))
                .allMatch(
                        i ->
                                EntityValues.isClose(
                                        entity.imageBefore(i),
                                        rowValues.image(entity.type(i), row[i])));
    }

    @Override
    public void finish() {
        if (!HibernateSessions.canCommit(session)) {
            return;
        }
        for (KnownEntity entity : entities) {
            if (stored.contains(entity)) {
                entity.changed()
                        .filter(i -> !entity.type(i).isCollectionType())
                        .forEach(i -> requireSaved(entity, i));
            }
        }
    }

    private void requireSaved(KnownEntity entity, int i) {
        if (differing.contains(entity)) {
            throw entity.refuse(
                    i,
                    "which is detached, and differed from its row when the lock was acquired: pass its ID, and load it in the method");
        }
        Object managed = session.find(entity.persister.getMappedClass(), entity.id);
        if (managed != null
                && !EntityValues.isClose(
                        entity.image(i, entity.state()[i]),
                        entity.image(
                                i, entity.persister.getValues(Hibernate.unproxy(managed))[i]))) {
            throw entity.refuse(
                    i,
                    "which is detached, and has not saved it: pass its ID, and load it in the method");
        }
    }
}
