package io.raftlock.spring.boot;

import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Brings one managed entity up to date with its row, attribute by attribute and in place. JPA's
 * {@code refresh} would discard unsaved changes, also those of the entities to which it cascades,
 * and would replace collections that the caller still refers to.
 */
@SuppressWarnings("removal") // Hibernate 7 still has these types, and nothing else compares values
final class EntityUpdate {
    /** The attributes that now have the row's value instead of an older one. */
    final BitSet updated = new BitSet();

    /** The attributes that have changed both in the entity and in the row. */
    final BitSet conflicts = new BitSet();

    /** What gives the caller its version and its collections back when the call ends. */
    final List<Runnable> undo = new ArrayList<>();

    private final KnownEntity known;
    private final SessionImplementor session;
    private final EntityEntry entry;
    private final EntityValues values;
    private final EntityValues rowValues;
    private final Object[] row;
    private final Object[] state;
    private final Object[] saved;
    private final BitSet unsaved = new BitSet();

    EntityUpdate(KnownEntity known, Object[] row, EntityValues rowValues) {
        this.known = known;
        this.session = known.session;
        this.entry = Objects.requireNonNull(known.entry());
        this.values = new EntityValues(session);
        this.rowValues = rowValues;
        this.row = row;
        this.state = known.state();
        this.saved = known.savedState();
    }

    /** Rules out most entities at little cost. */
    boolean mayBeNeeded() {
        for (int i = 0; i < row.length; i++) {
            if (differs(i)
                    || known.collections(i, state[i]).stream()
                            .anyMatch(PersistentCollection::wasInitialized)) {
                return true;
            }
        }
        return false;
    }

    private boolean differs(int i) {
        Type type = known.type(i);
        return !type.isCollectionType()
                && !known.image(i, saved[i]).equals(rowValues.image(type, row[i]));
    }

    /**
     * Updates the entity.
     *
     * @param isPassed whether the caller has passed it, perhaps with a value computed from it. It
     *     then keeps its version, so that saving it fails if the row is newer.
     */
    void apply(boolean isPassed) {
        known.unsaved().forEach(unsaved::set);
        int version = known.version;
        if (known.persister.isVersioned()
                && !known.type(version).isEqual(saved[version], row[version])) {
            if (reliesOnVersion()) {
                known.attributes().forEach(conflicts::set);
                return;
            }
            if (!isPassed && known.persister.isMutable()) {
                undo.add(updateVersion(saved[version], row[version]));
            }
        }
        known.attributes().forEach(this::update);
        if (!updated.isEmpty() && unsaved.isEmpty()) {
            runPostLoadCallbacks();
        }
    }

    /** Returns whether the caller has done something that must fail if the version has changed. */
    private boolean reliesOnVersion() {
        return isLockedOptimistically() || unsaved.stream().anyMatch(this::advancesVersion);
    }

    private boolean isLockedOptimistically() {
        return entry.getLockMode() == LockMode.OPTIMISTIC
                || entry.getLockMode() == LockMode.OPTIMISTIC_FORCE_INCREMENT;
    }

    private boolean advancesVersion(int attribute) {
        return known.persister.getPropertyVersionability()[attribute];
    }

    /** Only the method may save over the newer row: its caller has decided on the older one. */
    private Runnable updateVersion(Object older, Object newer) {
        setVersion(newer);
        return () -> {
            if (entry.equals(known.entry())
                    && newer.equals(entry.getVersion())
                    && !isLockedOptimistically()
                    && known.unsaved()
                            .allMatch(
                                    i -> known.type(i).isCollectionType() && !advancesVersion(i))) {
                setVersion(older);
            }
        };
    }

    private void setVersion(Object version) {
        LockMode lock = entry.getLockMode();
        boolean isReadOnly = entry.getLoadedState() == null;
        if (isReadOnly) {
            session.setReadOnly(known.entity, false);
        }
        // The only way to set the version that the next update expects, and nothing else.
        entry.forceLocked(known.entity, version);
        entry.setLockMode(lock);
        if (isReadOnly) {
            session.setReadOnly(known.entity, true);
        }
    }

    private void update(int i) {
        Type type = known.type(i);
        if (EntityValues.isUnfetched(saved[i]) || EntityValues.isUnfetched(row[i])) {
            return;
        }
        if (differs(i)) {
            if (unsaved.get(i)) {
                conflicts.set(i);
                return;
            }
            IdentityHashMap<Object, Type> replaced = known.mutableParts(i);
            state[i] =
                    type.replace(row[i], state[i], session, known.entity, new IdentityHashMap<>());
            known.persister.setValue(known.entity, i, state[i]);
            saved[i] = type.deepCopy(state[i], session.getFactory());
            updated.set(i);
            known.mutableParts(i).keySet().forEach(replaced::remove);
            replaced.forEach(
                    (part, of) ->
                            ReplacedObjects.add(part, known, i, () -> values.image(of, part)));
        }
        for (PersistentCollection<?> mine : known.collections(i, state[i])) {
            for (PersistentCollection<?> current : rowValues.collections(type, row[i])) {
                CollectionPersister persister = values.persisterOf(mine);
                if (persister != null && persister.getRole().equals(current.getRole())) {
                    current.forceInitialization();
                    update(i, persister, mine, current);
                }
            }
        }
    }

    private void update(
            int i,
            CollectionPersister persister,
            PersistentCollection<?> mine,
            PersistentCollection<?> current) {
        if (values.contents(mine, persister).equals(rowValues.contents(current, persister))
                && !values.hasUnsavedChanges(mine)) {
            return;
        }
        CollectionUpdate update = new CollectionUpdate(known, i, persister, mine);
        if (values.hasUnsavedChanges(mine)) {
            if (!haveOthersChanged(persister, mine, current)) {
                return;
            }
            if (update.canMerge()) {
                update.merge(current);
                updated.set(i);
            } else {
                conflicts.set(i);
            }
        } else if (update.isPossible()) {
            undo.add(update.apply(current));
            updated.set(i);
        } else {
            conflicts.set(i);
        }
    }

    /** An entity that the caller has added or removed may be in the database before any flush. */
    private boolean haveOthersChanged(
            CollectionPersister persister,
            PersistentCollection<?> mine,
            PersistentCollection<?> current) {
        if (!persister.getElementType().isEntityType()) {
            return !values.savedContents(mine, persister)
                    .equals(rowValues.savedContents(current, persister));
        }
        Set<Object> wanted =
                values.contents(mine, persister).keySet().stream()
                        .map(pair -> pair.get(1))
                        .collect(Collectors.toSet());
        Set<Object> old = Set.copyOf(values.savedElements(mine, persister));
        Set<Object> stored = Set.copyOf(rowValues.savedElements(current, persister));
        return stored.stream().anyMatch(each -> !old.contains(each) && !wanted.contains(each))
                || old.stream().anyMatch(each -> wanted.contains(each) && !stored.contains(each));
    }

    /** They may derive transient fields from the attributes. */
    private void runPostLoadCallbacks() {
        PostLoadEvent event =
                new PostLoadEvent(session.asEventSource())
                        .setEntity(known.entity)
                        .setId(known.id)
                        .setPersister(known.persister);
        session.getFactory()
                .getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .getEventListenerGroup(EventType.POST_LOAD)
                .fireEventOnEachListener(event, PostLoadEventListener::onPostLoad);
        known.attributes().forEach(updated::set);
    }
}
