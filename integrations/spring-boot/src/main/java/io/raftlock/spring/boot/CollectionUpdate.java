package io.raftlock.spring.boot;

import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentIdentifierBag;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Updates one of Hibernate's collections by exchanging the plain collection that it wraps. Every
 * reference then shows the current elements, while an iterator goes on with the old ones.
 */
@SuppressWarnings("removal") // Hibernate 7 still has these types, and nothing else copies elements
final class CollectionUpdate {
    private final KnownEntity owner;
    private final int attribute;
    private final CollectionPersister persister;
    private final PersistentCollection<?> wrapper;
    private final EntityValues values;
    private final List<Field> fields = new ArrayList<>();

    CollectionUpdate(
            KnownEntity owner,
            int attribute,
            CollectionPersister persister,
            PersistentCollection<?> wrapper) {
        this.owner = owner;
        this.attribute = attribute;
        this.persister = persister;
        this.wrapper = wrapper;
        this.values = new EntityValues(owner.session);
        ReflectionUtils.doWithFields(
                wrapper.getClass(),
                field -> {
                    if (field.trySetAccessible() && wrapper.isWrapper(field.get(wrapper))) {
                        fields.add(field);
                    }
                },
                field -> !Modifier.isStatic(field.getModifiers()));
    }

    boolean isPossible() {
        return !fields.isEmpty()
                && !persister.isArray()
                && !(wrapper instanceof PersistentIdentifierBag);
    }

    /** Returns what gives the caller its elements back, unless the method has changed any. */
    Runnable apply(PersistentCollection<?> current) {
        Object old = Objects.requireNonNull(ReflectionUtils.getField(fields.get(0), wrapper));
        Object oldImage = imageOf(old);
        Object fresh = persister.getCollectionSemantics().instantiateRaw(0, persister);
        wrap(fresh);
        persister
                .getCollectionType()
                .replace(current, wrapper, owner.session, owner.entity, new IdentityHashMap<>());
        takeAsSaved();
        watch(old);
        Object freshImage = imageOf(fresh);
        return () -> {
            if (wrapper.isWrapper(fresh)
                    && values.persisterOf(wrapper) != null
                    && !values.hasUnsavedChanges(wrapper)
                    && freshImage.equals(imageOf(fresh))
                    && oldImage.equals(imageOf(old))
                    && !hasRemovedEntity(old)) {
                wrap(old);
                takeAsSaved();
                ReplacedObjects.of(owner.session).remove(old);
                if (persister.getElementType().isMutable()) {
                    watch(fresh);
                }
            }
        };
    }

    /** Children refer to their parent, so neither order nor duplicates are stored. */
    boolean canMerge() {
        return isPossible()
                && persister.isOneToMany()
                && persister.isInverse()
                && !persister.hasIndex()
                && wrapper instanceof Collection;
    }

    /** Updates the collection, and repeats the additions and removals that are not saved yet. */
    @SuppressWarnings("unchecked") // it gets its own elements back
    void merge(PersistentCollection<?> current) {
        Collection<Object> children = (Collection<Object>) wrapper;
        List<Object> added = new ArrayList<>(children);
        Set<Object> removed = new HashSet<>(values.savedElements(wrapper, persister));
        added.removeIf(child -> removed.remove(elementImage(child)));
        apply(current);
        Set<Object> stored = Set.copyOf(values.savedElements(wrapper, persister));
        children.removeIf(child -> removed.contains(elementImage(child)));
        added.stream()
                .filter(child -> !stored.contains(elementImage(child)))
                .forEach(children::add);
    }

    private Object elementImage(@Nullable Object element) {
        return values.image(persister.getElementType(), element);
    }

    private void wrap(Object plain) {
        fields.forEach(field -> ReflectionUtils.setField(field, wrapper, plain));
    }

    private void watch(Object plain) {
        ReplacedObjects.add(plain, owner, attribute, () -> imageOf(plain));
    }

    private static Collection<?> elementsOf(Object plain) {
        return plain instanceof Map<?, ?> map ? map.values() : (Collection<?>) plain;
    }

    private Object imageOf(Object plain) {
        List<Object> image = new ArrayList<>();
        elementsOf(plain).forEach(each -> image.add(elementImage(each)));
        if (plain instanceof Map<?, ?> map) {
            map.keySet().forEach(key -> image.add(values.image(persister.getIndexType(), key)));
        }
        return image;
    }

    /** A flush would cascade to it, and save it again. */
    private boolean hasRemovedEntity(Object plain) {
        return persister.getElementType().isEntityType()
                && elementsOf(plain).stream()
                        .anyMatch(e -> e != null && !owner.session.contains(e));
    }

    /**
     * Or the next flush would write the difference again, and delete orphans. The collection needs
     * a new entry for that, because an entry's snapshot can be reset only once.
     */
    private void takeAsSaved() {
        wrapper.setSnapshot(wrapper.getKey(), wrapper.getRole(), wrapper.getSnapshot(persister));
        wrapper.clearDirty();
        PersistenceContext context = owner.session.getPersistenceContext();
        context.removeCollectionByKey(new CollectionKey(persister, wrapper.getKey()));
        context.removeCollectionEntry(wrapper);
        context.addInitializedDetachedCollection(persister, wrapper);
    }
}
