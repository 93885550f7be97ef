package io.raftlock.spring.boot;

import org.hibernate.engine.spi.SessionImplementor;

import java.util.IdentityHashMap;
import java.util.OptionalInt;

/**
 * The entities of a caller's transaction that a locked method does not join. A change to one would
 * be saved after the lock's release, or never.
 */
final class SuspendedEntities implements PersistenceContexts.Watch {
    private final SessionImplementor session;
    private final IdentityHashMap<Object, KnownEntity> known = new IdentityHashMap<>();

    SuspendedEntities(SessionImplementor session) {
        this.session = session;
        KnownEntity.storedIn(session)
                .forEach(managed -> known.put(managed.getKey(), KnownEntity.of(session, managed)));
    }

    @Override
    public void check() {
        for (var managed : KnownEntity.storedIn(session)) {
            KnownEntity older = known.get(managed.getKey());
            // The method may have loaded others through lazy associations.
            KnownEntity entity = older == null ? KnownEntity.of(session, managed) : older;
            OptionalInt changed = (older == null ? entity.unsaved() : older.changed()).findFirst();
            // Nobody else can write a row that the caller has locked, until it has saved the
            // change.
            if (changed.isPresent() && !entity.hasRowLock()) {
                throw entity.refuse(
                        changed.getAsInt(),
                        "which belongs to its caller's transaction and would not be saved under the lock: pass its ID, and load it in the method");
            }
        }
    }
}
