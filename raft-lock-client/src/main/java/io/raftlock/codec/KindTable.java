package io.raftlock.codec;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Finds the kind of a message by its code or by its record. Immutable. */
public final class KindTable<K extends Enum<K>> {
    private final Map<Integer, K> byCode = new HashMap<>();
    private final Map<Class<?>, K> byType = new HashMap<>();

    /** Indexes the kinds. A record that has several is found under the first. */
    public KindTable(K[] kinds, ToIntFunction<K> code, Function<K, Class<?>> type) {
        for (K kind : kinds) {
            if (byCode.put(code.applyAsInt(kind), kind) != null) {
                throw new IllegalArgumentException(kind + " has the code of another kind");
            }
            byType.putIfAbsent(type.apply(kind), kind);
        }
    }

    /** Returns the kind with this code, or null. */
    public @Nullable K find(int code) {
        return byCode.get(code);
    }

    public K kindOf(Object message) {
        K kind = byType.get(message.getClass());
        if (kind == null) {
            throw new IllegalStateException("no kind is declared for " + message.getClass());
        }
        return kind;
    }
}
