package io.raftlock.spring.boot;

import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Takes images of the attributes of one session's entities. An image does not change with the
 * entity, and equals the image of the same value in another session. Taking one loads nothing.
 */
@SuppressWarnings("removal") // Hibernate 7 still has these types, and nothing else compares values
record EntityValues(SessionImplementor session) {
    private enum Placeholder {
        NULL,
        UNFETCHED,
        /** The contents of a collection have an image of their own. */
        COLLECTION,
        INCOMPARABLE
    }

    private record Basic(Type type, Object value) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Basic basic && type.isEqual(value, basic.value);
        }

        @Override
        public int hashCode() {
            return type.getHashCode(value);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Hibernate's marker
    static boolean isUnfetched(@Nullable Object value) {
        return value == LazyPropertyInitializer.UNFETCHED_PROPERTY;
    }

    /** Returns whether the image was taken before a lazy attribute was loaded. */
    static boolean isUnknown(Object image) {
        return image == Placeholder.UNFETCHED;
    }

    Object image(Type type, @Nullable Object value) {
        if (type.isCollectionType()) {
            // A plain collection has replaced Hibernate's, and is saved as a whole.
            return value == null || isUnfetched(value) || !collections(type, value).isEmpty()
                    ? Placeholder.COLLECTION
                    : System.identityHashCode(value);
        }
        if (value == null || isUnfetched(value)) {
            return value == null ? Placeholder.NULL : Placeholder.UNFETCHED;
        }
        if (type.isAssociationType()) {
            return idOf(value);
        }
        if (type instanceof CompositeType composite) {
            Object[] parts = composite.getPropertyValues(value, session);
            return IntStream.range(0, parts.length)
                    .mapToObj(i -> image(composite.getSubtypes()[i], parts[i]))
                    .toList();
        }
        Object copy = type.deepCopy(value, session.getFactory());
        if (type.isEqual(copy, value)) {
            return new Basic(type, copy);
        }
        // A converted or JSON value without an equals method.
        String text = textOf(type, value);
        return text.equals(textOf(type, copy)) ? text : Placeholder.INCOMPARABLE;
    }

    private Object idOf(Object entity) {
        LazyInitializer proxy = HibernateProxy.extractLazyInitializer(entity);
        Object id =
                proxy != null
                        ? proxy.getInternalIdentifier()
                        : session.getEntityPersister(null, entity).getIdentifier(entity, session);
        return id == null ? entity : id;
    }

    @SuppressWarnings("unchecked") // the value is of that type
    private static String textOf(Type type, Object value) {
        BasicType<Object> basic = (BasicType<Object>) type;
        return basic.getValueConverter() == null
                ? basic.getJavaTypeDescriptor().toString(value)
                : Arrays.deepToString(new Object[] {basic.convertToRelationalValue(value)});
    }

    /** Returns whether two images differ by no more than a column rounds off a time. */
    static boolean isClose(Object one, Object other) {
        if (one instanceof List<?> parts && other instanceof List<?> others) {
            return IntStream.range(0, parts.size())
                    .allMatch(i -> isClose(parts.get(i), others.get(i)));
        }
        if (one instanceof Basic a && other instanceof Basic b) {
            if (a.value instanceof Date from && b.value instanceof Date to) {
                return Math.abs(millisOf(from) - millisOf(to)) < 1000;
            }
            if (a.value instanceof Temporal from
                    && b.value instanceof Temporal to
                    && from.isSupported(ChronoUnit.SECONDS)) {
                return Duration.between(from, to).abs().toSeconds() == 0;
            }
        }
        return one.equals(other);
    }

    @SuppressWarnings("JavaUtilDate") // the application's choice
    private static long millisOf(Date date) {
        return date.getTime();
    }

    /** Returns the collections of this session that an attribute is, or embeds. */
    List<PersistentCollection<?>> collections(Type type, @Nullable Object value) {
        if (value == null || isUnfetched(value)) {
            return List.of();
        }
        if (type instanceof CollectionType collection) {
            Object wrapper =
                    collection.isArrayType()
                            ? session.getPersistenceContext().getCollectionHolder(value)
                            : value;
            return wrapper instanceof PersistentCollection<?> found ? List.of(found) : List.of();
        }
        if (!(type instanceof CompositeType composite) || type.isAnyType()) {
            return List.of();
        }
        List<PersistentCollection<?>> all = new ArrayList<>();
        Object[] parts = composite.getPropertyValues(value, session);
        for (int i = 0; i < parts.length; i++) {
            all.addAll(collections(composite.getSubtypes()[i], parts[i]));
        }
        return Collections.unmodifiableList(all);
    }

    /** Adds the objects that can be changed in place, other than entities and collections. */
    void addMutableParts(Type type, @Nullable Object value, Map<Object, Type> parts) {
        if (value == null || isUnfetched(value) || type.isAssociationType()) {
            return;
        }
        if (type.isMutable()) {
            parts.put(value, type);
        }
        if (type instanceof CompositeType composite) {
            Object[] inner = composite.getPropertyValues(value, session);
            for (int i = 0; i < inner.length; i++) {
                addMutableParts(composite.getSubtypes()[i], inner[i], parts);
            }
        }
    }

    /** Returns null unless the collection is loaded, and is stored in the database. */
    @Nullable CollectionPersister persisterOf(PersistentCollection<?> collection) {
        CollectionEntry entry = session.getPersistenceContext().getCollectionEntry(collection);
        return entry == null || !collection.wasInitialized() ? null : entry.getLoadedPersister();
    }

    boolean hasUnsavedChanges(PersistentCollection<?> collection) {
        CollectionPersister persister = persisterOf(collection);
        return collection.isDirty()
                || (persister != null
                        && persister.isMutable()
                        && collection.getStoredSnapshot() != null
                        && !collection.equalsSnapshot(persister));
    }

    /** Returns how often each pair of index and element occurs in a loaded collection. */
    Map<List<Object>, Integer> contents(
            PersistentCollection<?> collection, CollectionPersister of) {
        Map<List<Object>, Integer> counts = new HashMap<>();
        Iterator<?> entries = collection.entries(of);
        for (int i = 0; entries.hasNext(); i++) {
            Object entry = entries.next();
            Object index =
                    of.hasIndex()
                            ? image(of.getIndexType(), collection.getIndex(entry, i, of))
                            : Placeholder.NULL;
            Object element = image(of.getElementType(), collection.getElement(entry));
            counts.merge(List.of(index, element), 1, Integer::sum);
        }
        return counts;
    }

    /** As {@link #contents}, when the collection was loaded or last saved. */
    Map<List<Object>, Integer> savedContents(
            PersistentCollection<?> collection, CollectionPersister of) {
        List<Object> elements = savedElements(collection, of);
        List<?> keys =
                collection.getStoredSnapshot() instanceof Map<?, ?> map
                        ? new ArrayList<>(map.keySet())
                        : IntStream.range(0, elements.size()).boxed().toList();
        Map<List<Object>, Integer> counts = new HashMap<>();
        for (int i = 0; i < elements.size(); i++) {
            Object index = of.hasIndex() ? image(of.getIndexType(), keys.get(i)) : Placeholder.NULL;
            counts.merge(List.of(index, elements.get(i)), 1, Integer::sum);
        }
        return counts;
    }

    /**
     * Returns whether saving the collection would leave all rows that it has already as they are.
     */
    boolean onlyInserts(PersistentCollection<?> collection, CollectionPersister of) {
        return !collection.needsRecreate(of)
                && !(of.hasIndex() && collection instanceof List)
                && contents(collection, of)
                        .keySet()
                        .containsAll(savedContents(collection, of).keySet());
    }

    /** Returns the elements that a collection had when it was loaded or last saved. */
    List<Object> savedElements(PersistentCollection<?> collection, CollectionPersister of) {
        Object snapshot = Objects.requireNonNullElse(collection.getStoredSnapshot(), List.of());
        Collection<?> elements =
                snapshot instanceof Map<?, ?> map
                        ? map.values()
                        : snapshot instanceof Collection<?> list
                                ? list
                                : Arrays.asList(ObjectUtils.toObjectArray(snapshot));
        return elements.stream().map(element -> image(of.getElementType(), element)).toList();
    }
}
