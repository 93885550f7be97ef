package io.raftlock.spring.boot;

import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** An entity with an image of its state, which tells what a locked method has changed since. */
final class KnownEntity {
    private static final Set<LockMode> WITHOUT_ROW_LOCK =
            Set.of(
                    LockMode.NONE,
                    LockMode.READ,
                    LockMode.OPTIMISTIC,
                    LockMode.OPTIMISTIC_FORCE_INCREMENT);

    final SessionImplementor session;
    final EntityPersister persister;
    final Object id;
    final Object entity;

    /** The index of the version among the attributes, or -1. */
    final int version;

    private final EntityValues values;
    private final Object[] images;

    /** The contents of each loaded collection; of any other, whether it had queued changes. */
    private final IdentityHashMap<PersistentCollection<?>, Object> collections =
            new IdentityHashMap<>(1);

    KnownEntity(SessionImplementor session, EntityPersister persister, Object id, Object entity) {
        this.session = session;
        this.persister = persister;
        this.id = id;
        this.entity = entity;
        this.version =
                persister.isVersioned()
                        ? persister
                                .getVersionMapping()
                                .getVersionAttribute()
                                .getStateArrayPosition()
                        : -1;
        this.values = new EntityValues(session);
        this.images = new Object[persister.getPropertyTypes().length];
        Object[] state = state();
        attributes().forEach(i -> remember(i, state[i]));
    }

    static KnownEntity of(SessionImplementor session, Map.Entry<Object, EntityEntry> managed) {
        EntityEntry entry = managed.getValue();
        return new KnownEntity(session, entry.getPersister(), entry.getId(), managed.getKey());
    }

    /** Returns the session's entities that have been read from a row, or written to one. */
    static List<Map.Entry<Object, EntityEntry>> storedIn(SessionImplementor session) {
        List<Map.Entry<Object, EntityEntry>> all = new ArrayList<>();
        for (var each : session.getPersistenceContext().reentrantSafeEntityEntries()) {
            if (each.getValue().isExistsInDatabase()
                    && each.getValue().getStatus() != Status.GONE
                    && Hibernate.isInitialized(each.getKey())) {
                all.add(Map.entry(each.getKey(), each.getValue()));
            }
        }
        return all;
    }

    /** Returns null if the session does not manage the entity. */
    @Nullable EntityEntry entry() {
        return session.getPersistenceContext().getEntry(entity);
    }

    boolean isRemoved() {
        EntityEntry entry = entry();
        return entry != null
                && (entry.getStatus() == Status.DELETED || entry.getStatus() == Status.GONE);
    }

    /** Returns whether the session's transaction has written or locked the row. */
    boolean hasRowLock() {
        EntityEntry entry = entry();
        return entry != null && !WITHOUT_ROW_LOCK.contains(entry.getLockMode());
    }

    /** Returns the indexes of all attributes but the version, which is Hibernate's to change. */
    IntStream attributes() {
        return IntStream.range(0, images.length).filter(i -> i != version);
    }

    Type type(int attribute) {
        return persister.getPropertyTypes()[attribute];
    }

    Object[] state() {
        return persister.getValues(entity);
    }

    /** Returns the state as it was read or last saved. Hibernate keeps none if it saves none. */
    Object[] savedState() {
        EntityEntry entry = entry();
        return entry == null || entry.getLoadedState() == null ? state() : entry.getLoadedState();
    }

    Object image(int attribute, @Nullable Object value) {
        return values.image(type(attribute), value);
    }

    Object imageBefore(int attribute) {
        return images[attribute];
    }

    List<PersistentCollection<?>> collections(int attribute, @Nullable Object value) {
        return values.collections(type(attribute), value);
    }

    IdentityHashMap<Object, Type> mutableParts(int attribute) {
        IdentityHashMap<Object, Type> parts = new IdentityHashMap<>();
        values.addMutableParts(type(attribute), state()[attribute], parts);
        return parts;
    }

    /** Takes the value as the one that the method has found. */
    void remember(int attribute, @Nullable Object value) {
        images[attribute] = image(attribute, value);
        collections(attribute, value).forEach(each -> collections.put(each, imageOf(each)));
    }

    private Object imageOf(PersistentCollection<?> collection) {
        CollectionPersister loaded = values.persisterOf(collection);
        return loaded == null ? collection.isDirty() : values.contents(collection, loaded);
    }

    /** Returns the attributes that have changed since they were remembered. */
    IntStream changed() {
        Object[] state = state();
        Object[] saved = savedState();
        return attributes()
                .filter(
                        i -> {
                            Object before =
                                    EntityValues.isUnknown(images[i])
                                            ? image(i, saved[i])
                                            : images[i];
                            return !before.equals(image(i, state[i]))
                                    || collections(i, state[i]).stream().anyMatch(this::hasChanged);
                        });
    }

    private boolean hasChanged(PersistentCollection<?> collection) {
        Object before = collections.getOrDefault(collection, false);
        return before instanceof Boolean wasDirty
                ? !wasDirty && values.hasUnsavedChanges(collection)
                : values.persisterOf(collection) != null && !before.equals(imageOf(collection));
    }

    /** Returns the attributes that the next flush would write. */
    IntStream unsaved() {
        Object[] state = state();
        Object[] saved = savedState();
        return attributes()
                .filter(
                        i ->
                                !image(i, saved[i]).equals(image(i, state[i]))
                                        || collections(i, state[i]).stream()
                                                .anyMatch(values::hasUnsavedChanges));
    }

    void refuseAny(IntStream attributes, String reason) {
        attributes
                .findFirst()
                .ifPresent(
                        i -> {
                            throw refuse(i, reason);
                        });
    }

    /** Refuses the call, and keeps the entity's session from saving the change later. */
    PersistenceContexts.Refusal refuse(int attribute, String reason) {
        String name = persister.getPropertyNames()[attribute];
        return refuse("has changed \"%s\" of %s, %s".formatted(name, this, reason));
    }

    PersistenceContexts.Refusal refuse(String message) {
        if (session.isTransactionInProgress()) {
            session.markForRollbackOnly();
        } else if (entry() != null) {
            session.evict(entity);
        }
        return new PersistenceContexts.Refusal(message);
    }

    @Override
    public String toString() {
        return persister.getEntityName() + "#" + id;
    }
}
