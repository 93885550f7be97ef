package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;

import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;

import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The entities in a persistence context that a locked method shares with its caller. */
final class SharedEntities implements PersistenceContexts.Watch {
    private static final Set<String> WRITE_PAST_SNAPSHOT = Set.of("MySQL", "MariaDB");

    private final EntityManager context;
    private final SessionImplementor session;
    private final IdentityHashMap<Object, KnownEntity> known = new IdentityHashMap<>();
    private final List<KnownEntity> inOrder = new ArrayList<>();

    /** What the method must not change, because it is out of date. */
    private final Map<KnownEntity, BitSet> stale = new LinkedHashMap<>();

    private final List<KnownEntity> readOnly = new ArrayList<>();

    /** The entities and collections whose rows need no further locking read. */
    private final Set<Object> verified = Collections.newSetFromMap(new IdentityHashMap<>());

    private final boolean mayHaveOldSnapshot;

    private final Set<Object> passed;
    private final List<EvictedEntity> deleted = new ArrayList<>();

    /** The latest first. */
    private final Deque<Runnable> undo = new ArrayDeque<>();

    SharedEntities(EntityManager context, boolean hasOwnTransaction, Set<Object> passed) {
        this.passed = passed;
        this.context = context;
        this.session = HibernateSessions.of(context);
        this.mayHaveOldSnapshot =
                !hasOwnTransaction && session.isTransactionInProgress() && writesPastSnapshot();
        if (mayHaveOldSnapshot) {
            BeforeFlush.install(session);
        }
        meetEntities();
    }

    /** Other databases refuse to update a row that is newer than the transaction's snapshot. */
    private boolean writesPastSnapshot() {
        return session.doReturningWork(
                connection ->
                        WRITE_PAST_SNAPSHOT.contains(
                                        connection.getMetaData().getDatabaseProductName())
                                && connection.getTransactionIsolation()
                                        == Connection.TRANSACTION_REPEATABLE_READ);
    }

    private void meetEntities() {
        for (var managed : KnownEntity.storedIn(session)) {
            if (!known.containsKey(managed.getKey())) {
                KnownEntity entity = KnownEntity.of(session, managed);
                known.put(entity.entity, entity);
                inOrder.add(entity);
                if (entity.isRemoved()) {
                    verified.add(entity.entity);
                } else if (isReadOnly(entity)) {
                    readOnly.add(entity);
                }
            }
        }
    }

    private static boolean isReadOnly(KnownEntity entity) {
        EntityEntry entry = entity.entry();
        return entry != null && entry.getStatus() == Status.READ_ONLY;
    }

    @Override
    public void refresh() {
        List<KnownEntity> managed = inOrder.stream().filter(this::isToBeRead).toList();
        if (managed.isEmpty() || !PersistenceContexts.bound().contains(context)) {
            return;
        }
        int count = session.getPersistenceContext().getNumberOfManagedEntities();
        List<KnownEntity> gone = new ArrayList<>();
        try (CurrentRows rows = new CurrentRows(session)) {
            rows.read(managed, LockMode.NONE);
            for (KnownEntity entity : managed) {
                Object[] row = rows.stateOf(entity);
                if (row == null) {
                    gone.add(entity);
                } else {
                    update(entity, new EntityUpdate(entity, row, rows.values()));
                }
            }
        }
        if (session.getPersistenceContext().getNumberOfManagedEntities() > count) {
            // Updated associations have loaded further entities.
            meetEntities();
        }
        if (!gone.isEmpty()) {
            detach(gone);
        }
    }

    /** After a locking read, an entity may be newer than the snapshot. */
    private boolean isToBeRead(KnownEntity entity) {
        EntityEntry entry = entity.entry();
        return entry != null
                && !entity.isRemoved()
                && !(mayHaveOldSnapshot
                        && entity.hasRowLock()
                        && entry.getLockMode() != LockMode.WRITE);
    }

    private void update(KnownEntity entity, EntityUpdate update) {
        if (!update.mayBeNeeded()) {
            return;
        }
        changeUnnoticed(
                entity,
                () -> {
                    update.apply(passed.contains(entity.entity));
                    return update.updated;
                });
        if (!update.undo.isEmpty()) {
            undo.push(
                    () -> {
                        if (entity.entry() != null && !entity.isRemoved()) {
                            changeUnnoticed(
                                    entity,
                                    () -> {
                                        update.undo.forEach(Runnable::run);
                                        return update.updated;
                                    });
                        }
                    });
        }
        if (!update.conflicts.isEmpty()) {
            stale.computeIfAbsent(entity, e -> new BitSet()).or(update.conflicts);
        }
    }

    /** Keeps the attributes that the change returns from counting as a running method's changes. */
    private static void changeUnnoticed(KnownEntity entity, Supplier<BitSet> change) {
        Map<KnownEntity, BitSet> changedAlready = new LinkedHashMap<>();
        for (SharedEntities watch : running()) {
            KnownEntity same = watch.known.get(entity.entity);
            if (same != null) {
                changedAlready.put(same, bits(same.changed()));
            }
        }
        BitSet updated = change.get();
        Object[] state = entity.state();
        changedAlready.forEach(
                (same, own) ->
                        updated.stream()
                                .filter(i -> !own.get(i))
                                .forEach(i -> same.remember(i, state[i])));
    }

    private static BitSet bits(IntStream attributes) {
        return attributes.collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** Makes {@code find} look for these rows again. Detaching may cascade to other entities. */
    private void detach(List<KnownEntity> gone) {
        meetEntities();
        List<KnownEntity> managed = inOrder.stream().filter(e -> e.entry() != null).toList();
        List<EvictedEntity> evictable = managed.stream().map(EvictedEntity::new).toList();
        List<KnownEntity> unsaved =
                managed.stream().filter(e -> e.unsaved().findAny().isPresent()).toList();
        gone.forEach(entity -> session.evict(entity.entity));
        for (KnownEntity entity : unsaved) {
            if (entity.entry() == null) {
                throw entity.refuse(
                        "cannot keep the unsaved changes of %s, because its row or its owner's has been deleted: repeat the transaction"
                                .formatted(entity));
            }
        }
        Set<KnownEntity> withoutRow = Set.copyOf(gone);
        for (EvictedEntity each : evictable) {
            if (withoutRow.contains(each.known)) {
                deleted.add(each);
            } else {
                each.manageAgain();
            }
        }
    }

    /**
     * Leaves the caller with what it has read, as far as a change that it bases on that must fail,
     * or a loop over it must go on.
     */
    @Override
    public void leave() {
        deleted.stream()
                .filter(each -> each.known.changed().findAny().isEmpty())
                .forEach(EvictedEntity::manageAgain);
        undo.forEach(Runnable::run);
    }

    @Override
    public void check() {
        ReplacedObjects.of(session).check();
        deleted.forEach(EvictedEntity::refuseChange);
        stale.forEach(
                (entity, attributes) ->
                        entity.refuseAny(
                                entity.changed().filter(attributes::get),
                                "which had unsaved changes when a newer value was found in the database: change the entity only under the lock and after the guard"));
        for (KnownEntity entity : readOnly) {
            if (isReadOnly(entity)) {
                entity.refuseAny(
                        entity.changed().filter(i -> !entity.type(i).isCollectionType()),
                        "which its caller has loaded as read-only, so the change would not be saved: load it for writing");
            }
        }
    }

    /**
     * Compares what the method has changed or removed with a locking read, which alone sees past an
     * old snapshot. Locking all rows at the start would make unrelated callers deadlock.
     */
    @Override
    public void beforeFlush() {
        if (!mayHaveOldSnapshot || !HibernateSessions.canCommit(session)) {
            return;
        }
        for (var managed : KnownEntity.storedIn(session)) {
            KnownEntity older = known.get(managed.getKey());
            KnownEntity entity = older == null ? KnownEntity.of(session, managed) : older;
            boolean isChanged =
                    entity.unsaved().findAny().isPresent()
                            && (older == null || older.changed().findAny().isPresent());
            if ((isChanged || entity.isRemoved()) && verified.add(entity.entity)) {
                requireCurrent(entity);
            }
            if (isChanged && !entity.isRemoved()) {
                Object[] state = entity.state();
                (older == null ? entity.unsaved() : older.changed())
                        .forEach(
                                i ->
                                        entity.collections(i, state[i])
                                                .forEach(each -> requireCurrent(entity, each)));
            }
        }
    }

    /** A collection has rows of its own, unless its elements store the association. */
    private void requireCurrent(KnownEntity owner, PersistentCollection<?> mine) {
        EntityValues values = new EntityValues(session);
        CollectionPersister of = values.persisterOf(mine);
        if (of == null
                || of.isInverse()
                || !values.hasUnsavedChanges(mine)
                || values.onlyInserts(mine, of)
                || !verified.add(mine)) {
            return;
        }
        try (CurrentRows rows = new CurrentRows(session)) {
            PersistentCollection<?> current = rows.lockCollection(owner, of, mine.getKey());
            if (current == null
                    || !values.savedContents(mine, of)
                            .equals(rows.values().savedContents(current, of))) {
                throw refuseNewer(owner);
            }
        }
    }

    private void requireCurrent(KnownEntity entity) {
        try (CurrentRows rows = new CurrentRows(session)) {
            rows.read(List.of(entity), LockMode.PESSIMISTIC_WRITE);
            Object[] row = rows.stateOf(entity);
            Object[] saved = entity.savedState();
            if (row == null
                    || !entity.attributes()
                            .filter(i -> entity.persister.getPropertyUpdateability()[i])
                            .filter(i -> !EntityValues.isUnfetched(saved[i]))
                            .allMatch(
                                    i ->
                                            EntityValues.isClose(
                                                    entity.image(i, saved[i]),
                                                    rows.values().image(entity.type(i), row[i])))) {
                throw refuseNewer(entity);
            }
        }
    }

    private static PersistenceContexts.Refusal refuseNewer(KnownEntity entity) {
        return entity.refuse(
                "has changed %s, which is newer in the database than in the snapshot of the caller's transaction: begin the transaction in the locked method, or use READ COMMITTED"
                        .formatted(entity));
    }

    private static List<SharedEntities> running() {
        return LockedCall.runningContexts().stream()
                .flatMap(contexts -> contexts.watches().stream())
                .filter(SharedEntities.class::isInstance)
                .map(SharedEntities.class::cast)
                .toList();
    }

    /** A flush would overwrite the evidence. A session has one listener, which it cannot remove. */
    private static final class BeforeFlush implements SessionEventListener {
        private static final long serialVersionUID = 1;
        private static final String INSTALLED = BeforeFlush.class.getName();

        static void install(SessionImplementor session) {
            if (!session.getProperties().containsKey(INSTALLED)) {
                session.setProperty(INSTALLED, true);
                session.addEventListeners(new BeforeFlush());
            }
        }

        @Override
        public void flushStart() {
            for (PersistenceContexts contexts : LockedCall.runningContexts()) {
                contexts.beforeFlush();
            }
        }

        @Override
        public void partialFlushStart() {
            flushStart();
        }
    }
}
