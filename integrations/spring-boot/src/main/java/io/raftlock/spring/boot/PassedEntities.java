package io.raftlock.spring.boot;

import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the loaded entities that are arguments, or fields of an argument that is an entity, a
 * record or a lambda. Each may be in a collection or an {@code Optional}.
 */
final class PassedEntities {
    private final SessionImplementor session;
    private final Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());

    private PassedEntities(SessionImplementor session) {
        this.session = session;
    }

    static Set<Object> in(SessionImplementor session, @Nullable Object[] arguments) {
        PassedEntities passed = new PassedEntities(session);
        passed.addAll(arguments, true);
        return passed.found;
    }

    private void addAll(@Nullable Object[] values, boolean withFields) {
        for (Object each : values) {
            Object value = each instanceof Optional<?> optional ? optional.orElse(null) : each;
            if (value instanceof Collection<?> many && Hibernate.isInitialized(many)) {
                for (Object element : many.toArray()) {
                    add(element, withFields);
                }
            } else {
                add(value, withFields);
            }
        }
    }

    private void add(@Nullable Object value, boolean withFields) {
        if (value == null || !Hibernate.isInitialized(value)) {
            return;
        }
        Object object = Hibernate.unproxy(value);
        Class<?> type = object.getClass();
        EntityPersister persister =
                session.getFactory().getMappingMetamodel().findEntityDescriptor(type);
        if (persister != null) {
            found.add(object);
            if (withFields) {
                addAll(persister.getValues(object), false);
            }
        } else if (withFields && (type.isRecord() || type.isSynthetic())) {
            ReflectionUtils.doWithFields(
                    type,
                    field -> addAll(new Object[] {field.get(object)}, false),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        }
    }
}
