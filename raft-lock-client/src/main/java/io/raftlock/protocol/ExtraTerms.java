package io.raftlock.protocol;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@linkplain ExtraTerm extra options} that an acquire sets, with their values. */
public record ExtraTerms(SortedMap<ExtraTerm, Long> values) {
    public static final ExtraTerms NONE = new ExtraTerms(new TreeMap<>());

    public ExtraTerms {
        SortedMap<ExtraTerm, Long> nonZeroValues = new TreeMap<>(values);
        nonZeroValues.values().removeIf(value -> value == 0);
        values = Collections.unmodifiableSortedMap(nonZeroValues);
    }

    /** Returns the value of the option, or 0 if it is not set. */
    public long get(ExtraTerm option) {
        return values.getOrDefault(option, 0L);
    }

    public ExtraTerms with(ExtraTerm option, long value) {
        SortedMap<ExtraTerm, Long> copy = new TreeMap<>(values);
        copy.put(option, value);
        return new ExtraTerms(copy);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns the first log format that supports all these options; 0 if there are none. */
    public int format() {
        return isEmpty() ? 0 : values.keySet().stream().mapToInt(ExtraTerm::format).max().orElse(0);
    }

    /** Returns the acquire with these options added. */
    public Request.Acquire addTo(Request.Acquire acquire) {
        return isEmpty()
                ? acquire
                : new Request.Acquire(
                        acquire.session(),
                        acquire.number(),
                        acquire.answeredUpTo(),
                        acquire.queue(),
                        acquire.lock(),
                        this);
    }
}
