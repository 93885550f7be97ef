package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Finds the kind of a message by its code or by its record class. Immutable. */
public final class KindTable<K extends Enum<K>> {
    private static final int CODE_COUNT = 256;

    private final List<@Nullable K> byCode = new ArrayList<>(Collections.nCopies(CODE_COUNT, null));
    private final IdentityHashMap<Class<?>, K> byType = new IdentityHashMap<>();

    /**
     * Indexes the kinds. If several kinds share a record class, that class maps to the first of
     * them.
     */
    public KindTable(K[] kinds, ToIntFunction<K> code, Function<K, Class<?>> type) {
        for (K kind : kinds) {
            if (byCode.set(code.applyAsInt(kind), kind) != null) {
                throw new IllegalArgumentException(kind + " has the code of another kind");
            }
            byType.putIfAbsent(type.apply(kind), kind);
        }
    }

    /** Returns the kind with this code (0 to 255), or null if there is none. */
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
