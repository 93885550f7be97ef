package io.raftlock.spring.boot;

import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** What a session knew of an entity before it was evicted, so that it can manage it again. */
final class EvictedEntity {
    final KnownEntity known;
    private final SessionImplementor session;
    private final PersistenceContext context;
    private final EntityEntry entry;
    private final EntityKey key;
    private final @Nullable Object proxy;

    EvictedEntity(KnownEntity known) {
        this.known = known;
        this.session = known.session;
        this.context = session.getPersistenceContext();
        this.entry = Objects.requireNonNull(known.entry());
        this.key = entry.getEntityKey();
        this.proxy = context.getProxy(key);
    }

    void refuseChange() {
        known.refuseAny(
                known.changed(),
                "whose row has been deleted since it was read: pass its ID, and load it in the method");
    }

    /** A change to an entity that stayed detached would be lost without an error. */
    void manageAgain() {
        if (known.entry() != null) {
            return;
        }
        Object successor = context.getEntity(key);
        if (successor != null) {
            ReplacedObjects.add(known.entity, session, successor, this::refuseChange);
            return;
        }
        context.addEntity(
                known.entity,
                entry.getStatus(),
                entry.getLoadedState(),
                key,
                entry.getVersion(),
                entry.getLockMode(),
                true,
                known.persister,
                false);
        if (proxy != null) {
            context.reassociateProxy(proxy, known.id);
        }
        Object[] state = known.state();
        known.attributes().forEach(i -> known.collections(i, state[i]).forEach(this::manageAgain));
    }

    private void manageAgain(PersistentCollection<?> collection) {
        if (collection.getRole() != null && collection.setCurrentSession(session)) {
            CollectionPersister persister =
                    session.getFactory()
                            .getMappingMetamodel()
                            .getCollectionDescriptor(collection.getRole());
            if (collection.wasInitialized()) {
                context.addInitializedDetachedCollection(persister, collection);
            } else {
                context.addUninitializedDetachedCollection(persister, collection);
            }
        }
    }
}
