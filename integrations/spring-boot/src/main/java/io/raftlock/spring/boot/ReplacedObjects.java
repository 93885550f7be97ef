package io.raftlock.spring.boot;

import jakarta.persistence.OptimisticLockException;

import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;

/**
 * The mutable objects that newer ones have replaced in a session. The application may still refer
 * to one, and no flush would save a change to it. So that is refused, also after the call.
 */
final class ReplacedObjects implements SessionEventListener {
    private static final long serialVersionUID = 1;
    private static final String PROPERTY = ReplacedObjects.class.getName();
    private static final String REASON =
            "through an object that a newer one has replaced: get it from the entity under the lock";

    private final transient IdentityHashMap<Object, Check> checks = new IdentityHashMap<>();

    /** It lasts while the session manages the owner. */
    private record Check(SessionImplementor session, Object owner, Runnable refuseChange) {}

    static ReplacedObjects of(SessionImplementor session) {
        if (session.getProperties().get(PROPERTY) instanceof ReplacedObjects installed) {
            return installed;
        }
        ReplacedObjects created = new ReplacedObjects();
        session.setProperty(PROPERTY, created);
        session.addEventListeners(created);
        return created;
    }

    static void add(Object replaced, KnownEntity owner, int attribute, Supplier<Object> image) {
        Object before = image.get();
        add(
                replaced,
                owner.session,
                owner.entity,
                () -> {
                    if (!before.equals(image.get())
                            && !owner.mutableParts(attribute).containsKey(replaced)) {
                        throw owner.refuse(attribute, REASON);
                    }
                });
    }

    static void add(Object replaced, SessionImplementor session, Object owner, Runnable check) {
        of(session).checks.put(replaced, new Check(session, owner, check));
    }

    void remove(Object restored) {
        checks.remove(restored);
    }

    /** Refuses each change once. */
    void check() {
        if (checks == null) {
            return; // The session has been serialized.
        }
        for (Object replaced : List.copyOf(checks.keySet())) {
            Check check = checks.remove(replaced);
            if (check != null
                    && check.session().getPersistenceContext().isEntryFor(check.owner())) {
                check.refuseChange().run();
                checks.put(replaced, check);
            }
        }
    }

    @Override
    public void flushStart() {
        try {
            check();
        } catch (PersistenceContexts.Refusal refusal) {
            // Spring translates this one even if a commit has caused the flush.
            throw new OptimisticLockException(
                    "A @Locked method or its caller " + refusal.getMessage());
        }
    }
}
