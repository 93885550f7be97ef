package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.TypeConverter;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.BaseStream;

/**
 * Converts values to parts of a lock name, and refuses those that would not give equal names for
 * the same thing. SpEL also calls it for the operands of a concatenation.
 *
 * <p>Spring's conversion comes before {@code toString}. Changing that would rename locks, so that
 * two versions of an application would not exclude each other.
 */
final class NameConverter implements TypeConverter {
    private static final TypeConverter STANDARD = new StandardTypeConverter();
    private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

    private final Method method;

    NameConverter(Method method) {
        this.method = method;
    }

    @Override
    public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
        return target.getType() == String.class || STANDARD.canConvert(source, target);
    }

    @Override
    public @Nullable Object convertValue(
            @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
        if (value == null || target.getType() != String.class) {
            return STANDARD.convertValue(value, source, target);
        }
        checkType(value.getClass());
        if (!value.getClass().isArray()) {
            checkText(value);
        }
        return STANDARD.canConvert(source, target)
                ? STANDARD.convertValue(value, source, target)
                : value.toString();
    }

    /** Converts the result of a whole expression. */
    @Nullable String convert(@Nullable Object value) {
        TypeDescriptor type = TypeDescriptor.forObject(value);
        if (value instanceof Optional<?> && !STANDARD.canConvert(type, STRING)) {
            // Only Spring 7 unwraps it, so the name would change with an upgrade.
            throw new InvalidLockedException(
                    method,
                    "builds the lock name from an Optional",
                    "Use its value instead, with get().");
        }
        return (String) convertValue(value, type, STRING);
    }

    /** Refuses a type if no value of it can be part of a name. */
    void checkType(Class<?> type) {
        if (type.isPrimitive() || type == byte[].class || type == char[].class) {
            return;
        }
        if (hasElements(type)) {
            throw severalValues(type);
        }
        if (Modifier.isFinal(type.getModifiers())
                && toStringOf(type).getDeclaringClass() == Object.class) {
            throw noToString(type);
        }
    }

    /** Refuses a name into which an expression has put an argument's default {@code toString}. */
    void checkName(String name, @Nullable Object[] arguments) {
        for (Object argument : arguments) {
            if (argument != null && name.contains(argument.getClass().getName() + "@")) {
                throw noToString(argument.getClass());
            }
        }
    }

    /** Checks a value and all others that its {@code toString} is known to print. */
    private void checkText(@Nullable Object value) {
        if (value == null || value instanceof CharSequence) {
            return;
        }
        Class<?> type = value.getClass();
        if (value instanceof Optional<?> optional) {
            checkText(optional.orElse(null));
        } else if (value instanceof List<?> list) {
            list.forEach(this::checkText);
        } else if (hasElements(type)) {
            throw severalValues(type);
        } else if (type.isRecord() && Modifier.isFinal(toStringOf(type).getModifiers())) {
            // The toString that the compiler generates is final, and prints all components.
            for (RecordComponent component : type.getRecordComponents()) {
                Method accessor = component.getAccessor();
                if (accessor.trySetAccessible()) {
                    checkText(ReflectionUtils.invokeMethod(accessor, value));
                }
            }
        } else {
            // By the text, because a proxy overrides toString even if its target does not.
            String text = value.toString();
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                if (text.startsWith(each.getName() + "@")) {
                    throw noToString(each);
                }
            }
        }
    }

    private static boolean hasElements(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || BaseStream.class.isAssignableFrom(type);
    }

    private static Method toStringOf(Class<?> type) {
        return ClassUtils.getMethod(type, "toString");
    }

    private InvalidLockedException severalValues(Class<?> type) {
        return new InvalidLockedException(
                method,
                "builds the lock name from a collection (%s), which locks none of its elements"
                        .formatted(type.getTypeName()),
                "List the locks in names, or acquire them with RaftLockClient.lockSet.");
    }

    private InvalidLockedException noToString(Class<?> type) {
        return new InvalidLockedException(
                method,
                "builds the lock name from a %s, which has no toString, so equal values may get different locks"
                        .formatted(type.getTypeName()),
                "Use a property instead, as in #{#order.id}, or implement toString.");
    }
}
