package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.BaseStream;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs the lazy work of a returned stream while the lock is held. Holding the lock until the stream
 * is closed would hold it forever, because most callers close no stream.
 */
final class Streams {
    static final Set<Class<?>> TYPES =
            Set.of(Stream.class, IntStream.class, LongStream.class, DoubleStream.class);

    private Streams() {}

    /** Reads and closes a stream, and returns one of the same type with its elements. */
    static @Nullable Object buffer(@Nullable Object result) {
        if (!(result instanceof BaseStream<?, ?> source)) {
            return result;
        }
        try (source) {
            boolean isParallel = source.isParallel();
            BaseStream<?, ?> copy = copy(source);
            return isParallel ? copy.parallel() : copy;
        }
    }

    private static BaseStream<?, ?> copy(BaseStream<?, ?> source) {
        if (source instanceof IntStream ints) {
            return Arrays.stream(ints.toArray());
        }
        if (source instanceof LongStream longs) {
            return Arrays.stream(longs.toArray());
        }
        if (source instanceof DoubleStream doubles) {
            return Arrays.stream(doubles.toArray());
        }
        return ((Stream<?>) source).toList().stream();
    }
}
