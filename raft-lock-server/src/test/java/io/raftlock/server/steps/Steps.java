package io.raftlock.server.steps;

import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The counter that code from a {@link CountingLoader} calls. For one thread at a time. */
public final class Steps {
    /** Moving a block of references is far cheaper for each than a call. */
    private static final int MOVES_PER_STEP = 8;

    private static long count;

    private Steps() {}

    /** Runs the work, and returns how many steps it took. */
    public static long of(Runnable work) {
        long before = count;
        work.run();
        return count - before;
    }

    public static void add(int steps) {
        count += steps;
    }

    /** Counts a step for each element of a collection, a map or an array. */
    public static void addSizeOf(Object elements) {
        if (elements instanceof Collection<?> collection) {
            count += collection.size();
        } else if (elements instanceof Map<?, ?> map) {
            count += map.size();
        } else if (elements != null && elements.getClass().isArray()) {
            count += Array.getLength(elements);
        }
    }

    /** Counts the elements that move when one is removed from a list. */
    public static void addShift(List<?> list, int index) {
        count += (list.size() - index) / MOVES_PER_STEP;
    }

    /** Returns a stream that counts a step for each element that is drawn from it. */
    public static <T> Stream<T> counted(Stream<T> stream) {
        return stream.peek(element -> count++);
    }
}
