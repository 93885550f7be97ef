package io.raftlock.spring.boot;

import jakarta.persistence.EntityManager;

import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The entities in a persistence context that a locked method shares with its caller. */
final class SharedEntities implements PersistenceContexts.Watch {
    private static final Set<String> WRITE_PAST_SNAPSHOT = Set.of("MySQL", "MariaDB");

    private final EntityManager context;
    private final SessionImplementor session;
    private final IdentityHashMap<Object, KnownEntity> known = new IdentityHashMap<>();
    private final List<KnownEntity> inOrder = new ArrayList<>();

    /** What the method must not change, because it is out of date. */
    private final Map<KnownEntity, Stale> stale = new LinkedHashMap<>();

    private final List<KnownEntity> readOnly = new ArrayList<>();

    /** The entities whose rows need no further locking read. */
    private final Set<Object> verified = Collections.newSetFromMap(new IdentityHashMap<>());

    private final boolean mayHaveOldSnapshot;

    private record Stale(BitSet attributes, String reason) {}

    SharedEntities(EntityManager context, boolean hasOwnTransaction) {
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
        List<KnownEntity> deleted = new ArrayList<>();
        try (CurrentRows rows = new CurrentRows(session)) {
            rows.read(managed, LockMode.NONE);
            for (KnownEntity entity : managed) {
                Object[] row = rows.stateOf(entity);
                if (row == null) {
                    deleted.add(entity);
                } else {
                    update(entity, new EntityUpdate(entity, row, rows.values()));
                }
            }
        }
        if (session.getPersistenceContext().getNumberOfManagedEntities() > count) {
            // Updated associations have loaded further entities.
            meetEntities();
        }
        if (!deleted.isEmpty()) {
            detach(deleted);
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
        // What the method has changed already must go on counting as its change.
        BitSet changed = new BitSet();
        entity.changed().forEach(changed::set);
        update.apply();
        update.updated.andNot(changed);
        if (!update.updated.isEmpty()) {
            Object[] state = entity.state();
            for (SharedEntities watch : running()) {
                KnownEntity same = watch.known.get(entity.entity);
                if (same != null) {
                    update.updated.stream().forEach(i -> same.remember(i, state[i]));
                }
            }
        }
        if (!update.conflicts.isEmpty()) {
            String reason =
                    "which had unsaved changes when a newer value was found in the database: change the entity only under the lock and after the guard";
            stale.computeIfAbsent(entity, e -> new Stale(new BitSet(), reason))
                    .attributes()
                    .or(update.conflicts);
        }
    }

    /** Makes {@code find} look for these rows again. Detaching may cascade to other entities. */
    private void detach(List<KnownEntity> deleted) {
        List<KnownEntity> managed = inOrder.stream().filter(e -> e.entry() != null).toList();
        List<KnownEntity> unsaved =
                managed.stream().filter(e -> e.unsaved().findAny().isPresent()).toList();
        deleted.forEach(entity -> session.evict(entity.entity));
        for (KnownEntity entity : unsaved) {
            if (entity.entry() == null) {
                throw entity.refuse(
                        "cannot keep the unsaved changes of %s, because its row or its owner's has been deleted: repeat the transaction"
                                .formatted(entity));
            }
        }
        for (KnownEntity entity : managed) {
            if (entity.entry() == null) {
                BitSet all = new BitSet();
                entity.attributes().forEach(all::set);
                stale.put(
                        entity,
                        new Stale(
                                all,
                                "whose row or owner has been deleted since it was read: pass its ID, and load it in the method"));
            }
        }
    }

    @Override
    public void check() {
        stale.forEach(
                (entity, what) ->
                        refuseAny(
                                entity,
                                entity.changed().filter(what.attributes()::get),
                                what.reason()));
        for (KnownEntity entity : readOnly) {
            if (isReadOnly(entity)) {
                refuseAny(
                        entity,
                        entity.changed().filter(i -> !entity.type(i).isCollectionType()),
                        "which its caller has loaded as read-only, so the change would not be saved: load it for writing");
            }
        }
    }

    private static void refuseAny(KnownEntity entity, IntStream attributes, String reason) {
        attributes
                .findFirst()
                .ifPresent(
                        i -> {
                            throw entity.refuse(i, reason);
                        });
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
            if (verified.contains(managed.getKey())) {
                continue;
            }
            KnownEntity older = known.get(managed.getKey());
            KnownEntity entity = older == null ? KnownEntity.of(session, managed) : older;
            if (entity.isRemoved()
                    || (entity.unsaved().findAny().isPresent()
                            && (older == null || older.changed().findAny().isPresent()))) {
                verified.add(entity.entity);
                requireCurrent(entity);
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
                throw entity.refuse(
                        "has changed %s, whose row is newer than the snapshot of the caller's transaction: raise the row's fence first, begin the transaction in the locked method, or use READ COMMITTED"
                                .formatted(entity));
            }
        }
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
