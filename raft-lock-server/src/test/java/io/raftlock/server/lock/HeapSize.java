package io.raftlock.server.lock;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds up the objects that one reaches, as HotSpot lays them out with compressed references. The
 * result does not depend on the collector or on the flags of this JVM.
 */
final class HeapSize {
    private static final int HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;

    private record Layout(long bytes, List<MethodHandle> references) {}

    private static final Map<Class<?>, Layout> LAYOUTS = new HashMap<>();

    private HeapSize() {}

    /** Returns the bytes of all that the root reaches, but for classes and enum constants. */
    static long of(Object root) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(1 << 16));
        ArrayDeque<Object> open = new ArrayDeque<>(List.of(root));
        long total = 0;
        while (!open.isEmpty()) {
            Object next = open.pop();
            if (!(next instanceof Class || next instanceof Enum) && seen.add(next)) {
                total += (visit(next, open) + 7) & -8;
            }
        }
        return total;
    }

    /** Returns the object's own bytes, and adds what it refers to. */
    private static long visit(Object object, ArrayDeque<Object> open) {
        Class<?> type = object.getClass();
        if (type.isArray()) {
            if (object instanceof Object[] elements) {
                for (Object element : elements) {
                    push(element, open);
                }
            }
            return ARRAY_HEADER_BYTES + Array.getLength(object) * bytesOf(type.getComponentType());
        }
        try {
            if (!LAYOUTS.containsKey(type)) {
                LAYOUTS.put(type, layoutOf(type));
            }
            Layout layout = LAYOUTS.get(type);
            for (MethodHandle reference : layout.references()) {
                push((Object) reference.invokeExact(object), open);
            }
            return layout.bytes();
        } catch (Throwable unreadable) {
            throw new IllegalStateException("cannot read the fields of " + type, unreadable);
        }
    }

    private static void push(Object object, ArrayDeque<Object> open) {
        if (object != null) {
            open.push(object);
        }
    }

    private static Layout layoutOf(Class<?> type) throws ReflectiveOperationException {
        long bytes = HEADER_BYTES;
        List<MethodHandle> references = new ArrayList<>();
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                bytes += bytesOf(field.getType());
                if (field.getType().isPrimitive()) {
                    continue;
                }
                if (field.trySetAccessible()) {
                    references.add(
                            MethodHandles.lookup()
                                    .unreflectGetter(field)
                                    .asType(MethodType.genericMethodType(1)));
                } else if (!type.isHidden()) {
                    // The hidden classes are the JDK's comparators, which refer to no state.
                    references.add(getterInJdk(field));
                }
            }
        }
        return new Layout(bytes, references);
    }

    /** The JDK's collections are closed to reflection. */
    private static MethodHandle getterInJdk(Field field) throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Unsafe");
        Field instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
        MethodHandle get =
                MethodHandles.lookup()
                        .unreflect(type.getMethod("getObject", Object.class, long.class));
        return MethodHandles.insertArguments(get.bindTo(unsafe), 1, offset);
    }

    private static long bytesOf(Class<?> type) {
        return switch (type.getName()) {
            case "long", "double" -> 8;
            case "short", "char" -> 2;
            case "byte", "boolean" -> 1;
            default -> 4;
        };
    }
}
