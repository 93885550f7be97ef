package io.raftlock.codec;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/**
 * Encodes a record as its components in the order of their declaration, and a list as its size and
 * its elements. A subclass defines the encoding of all other types, and of records that differ from
 * this rule or are encoded too often to afford reflection. Thread-safe.
 *
 * @param <I> the input type
 * @param <O> the output type
 * @param <E> thrown if the input is invalid or the output fails
 */
public abstract class RecordCodec<I, O, E extends Exception> {
    /** Reads one value. */
    public interface Reader<I, T, E extends Exception> {
        T read(I in) throws E;
    }

    /** Writes one value. */
    public interface Writer<O, T, E extends Exception> {
        void write(O out, T value) throws E;
    }

    private record Encoding<I, O, E extends Exception>(
            Reader<I, ?, E> reader, Writer<O, Object, E> writer) {}

    private final Map<Type, Encoding<I, O, E>> encodings = new ConcurrentHashMap<>();
    private final Map<Class<?>, RecordLayout> layouts = new ConcurrentHashMap<>();

    /**
     * Reads the code of an enum constant or of a variant, which is a subtype of a sealed interface.
     */
    protected abstract int readCode(I in) throws E;

    protected abstract void writeCode(O out, int code) throws E;

    /** Reads the size of a list, and rejects one that would take too much memory. */
    protected abstract int readSize(I in) throws E;

    protected abstract void writeSize(O out, int size) throws E;

    /** Returns the exception to throw for invalid input. */
    protected abstract E invalid(String message, @Nullable Throwable cause);

    @SuppressWarnings("unchecked") // The writer is only given values of this type.
    protected final <T> void define(Class<T> type, Reader<I, T, E> reader, Writer<O, T, E> writer) {
        encodings.put(type, new Encoding<>(reader, (Writer<O, Object, E>) writer));
    }

    /** Registers an enum that is encoded as its code. */
    protected final <T> void defineEnum(Class<T> type, ToIntFunction<T> code) {
        T[] constants = type.getEnumConstants();
        define(
                type,
                in -> constantOf(constants, code, readCode(in)),
                (out, value) -> writeCode(out, code.applyAsInt(value)));
    }

    /**
     * Returns the constant whose code is {@code wanted}, and rejects the input if there is none.
     */
    public final <T> T constantOf(T[] constants, ToIntFunction<T> code, int wanted) throws E {
        for (T constant : constants) {
            if (code.applyAsInt(constant) == wanted) {
                return constant;
            }
        }
        throw invalid(
                "unknown " + constants.getClass().componentType().getSimpleName() + " " + wanted,
                null);
    }

    /**
     * Registers a sealed interface that is encoded as the variant's code, followed by its record.
     */
    protected final <T> void defineVariants(Class<T> type, Map<Integer, Class<? extends T>> codes) {
        if (!codes.values().containsAll(List.of(type.getPermittedSubclasses()))) {
            throw new IllegalArgumentException("a variant of " + type + " has no code");
        }
        define(
                type,
                in -> {
                    int code = readCode(in);
                    Class<? extends T> variant = codes.get(code);
                    if (variant == null) {
                        throw invalid("unknown " + type.getSimpleName() + " " + code, null);
                    }
                    return read(in, variant);
                },
                (out, value) -> {
                    for (Map.Entry<Integer, Class<? extends T>> variant : codes.entrySet()) {
                        if (variant.getValue().isInstance(value)) {
                            writeCode(out, variant.getKey());
                        }
                    }
                    write(out, value);
                });
    }

    /**
     * Registers a record of which only the first {@code count} components are encoded; see {@link
     * #readFirst}.
     */
    protected final <T> void defineFirst(Class<T> type, int count) {
        define(
                type,
                in -> readFirst(in, type, count),
                (out, value) -> writeFirst(out, value, count));
    }

    public final <T> T read(I in, Class<T> type) throws E {
        return type.cast(encodingOf(type).reader().read(in));
    }

    public final void write(O out, Object record) throws E {
        encodingOf(record.getClass()).writer().write(out, record);
    }

    /**
     * Reads the first {@code count} components of a record, which must have a public constructor
     * that takes exactly those components.
     */
    public final <T> T readFirst(I in, Class<T> type, int count) throws E {
        return type.cast(layoutOf(type).read(in, count));
    }

    /** Writes the first {@code count} components of a record. */
    public final void writeFirst(O out, Object record, int count) throws E {
        layoutOf(record.getClass()).write(out, record, count);
    }

    public final <T> List<T> readList(I in, Reader<I, T, E> elementReader) throws E {
        int size = readSize(in);
        List<T> values = new ArrayList<>(size);
        for (int index = 0; index < size; index++) {
            values.add(elementReader.read(in));
        }
        return values;
    }

    public final <T> void writeList(O out, List<? extends T> values, Writer<O, T, E> elementWriter)
            throws E {
        writeSize(out, values.size());
        for (T value : values) {
            elementWriter.write(out, value);
        }
    }

    private Encoding<I, O, E> encodingOf(Type type) {
        Encoding<I, O, E> encoding = encodings.get(type);
        if (encoding == null) {
            encoding = derive(type);
            encodings.put(type, encoding);
        }
        return encoding;
    }

    private Encoding<I, O, E> derive(Type type) {
        if (type instanceof ParameterizedType list && list.getRawType().equals(List.class)) {
            Encoding<I, O, E> element = encodingOf(list.getActualTypeArguments()[0]);
            return new Encoding<>(
                    in -> readList(in, element.reader()),
                    (out, values) -> writeList(out, (List<?>) values, element.writer()));
        }
        if (type instanceof Class<?> record && record.isRecord()) {
            RecordLayout layout = layoutOf(record);
            int count = layout.components.size();
            return new Encoding<>(
                    in -> layout.read(in, count), (out, value) -> layout.write(out, value, count));
        }
        throw new IllegalStateException("no encoding is defined for " + type);
    }

    private RecordLayout layoutOf(Class<?> record) {
        return layouts.computeIfAbsent(record, RecordLayout::new);
    }

    /** The components and constructors of a record. */
    private final class RecordLayout {
        final Class<?> record;
        final List<Component> components = new ArrayList<>();

        /** The constructors that take a prefix of the components, indexed by parameter count. */
        final Constructor<?>[] constructors;

        RecordLayout(Class<?> record) {
            this.record = record;
            RecordComponent[] declaredComponents = record.getRecordComponents();
            Class<?>[] componentTypes = new Class<?>[declaredComponents.length];
            for (int index = 0; index < declaredComponents.length; index++) {
                components.add(new Component(declaredComponents[index]));
                componentTypes[index] = declaredComponents[index].getType();
            }
            constructors = new Constructor<?>[declaredComponents.length + 1];
            for (Constructor<?> constructor : record.getConstructors()) {
                int count = constructor.getParameterCount();
                if (Arrays.equals(
                        constructor.getParameterTypes(), Arrays.copyOf(componentTypes, count))) {
                    constructors[count] = constructor;
                }
            }
        }

        Object read(I in, int count) throws E {
            Object[] values = new Object[count];
            for (int index = 0; index < count; index++) {
                values[index] = components.get(index).encoding().reader().read(in);
            }
            try {
                return constructors[count].newInstance(values);
            } catch (InvocationTargetException constructorFailure) {
                if (constructorFailure.getCause() instanceof Error error) {
                    throw error;
                }
                throw invalid("invalid " + record.getSimpleName(), constructorFailure.getCause());
            } catch (ReflectiveOperationException notPublic) {
                throw new IllegalStateException("cannot construct " + record, notPublic);
            }
        }

        void write(O out, Object value, int count) throws E {
            for (int index = 0; index < count; index++) {
                Component component = components.get(index);
                component.encoding().writer().write(out, component.valueIn(value));
            }
        }
    }

    /** One component of a record. */
    private final class Component {
        private final Type type;
        private final Method accessor;

        /** Looked up at first use: a component that is never encoded needs no encoding. */
        private volatile @Nullable Encoding<I, O, E> encoding;

        Component(RecordComponent component) {
            type = component.getGenericType();
            accessor = component.getAccessor();
        }

        Encoding<I, O, E> encoding() {
            Encoding<I, O, E> cachedEncoding = encoding;
            if (cachedEncoding == null) {
                cachedEncoding = encodingOf(type);
                encoding = cachedEncoding;
            }
            return cachedEncoding;
        }

        Object valueIn(Object record) {
            try {
                return accessor.invoke(record);
            } catch (ReflectiveOperationException notPublic) {
                throw new IllegalStateException("cannot call " + accessor, notPublic);
            }
        }
    }
}
