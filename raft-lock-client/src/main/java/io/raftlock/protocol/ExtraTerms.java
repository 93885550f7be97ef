package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The {@linkplain ExtraTerm extra options} that an acquire sets, with their values. Immutable. */
public final class ExtraTerms {
    /** The value of {@link ExtraTerm#EARLY_HAND_OVER} in a request. All tickets are higher. */
    public static final long NO_TICKET = 1;

    public static final ExtraTerms NONE = new ExtraTerms(new long[ExtraTerm.ALL.size()]);

    /** Most holds have just this, and share the instance. */
    public static final ExtraTerms MARKED = NONE.copyWith(ExtraTerm.EARLY_HAND_OVER, NO_TICKET);

    /** In the order of {@link ExtraTerm#ALL}. */
    private final long[] values;

    private ExtraTerms(long[] values) {
        this.values = values;
    }

    /** Returns the value of the option, or 0 if it is not set. */
    public long get(ExtraTerm option) {
        return values[ExtraTerm.ALL.indexOf(option)];
    }

    /** Returns the value of {@link ExtraTerm#EARLY_HAND_OVER}. */
    public long earlyHandOver() {
        return get(ExtraTerm.EARLY_HAND_OVER);
    }

    public ExtraTerms with(ExtraTerm option, long value) {
        if (option == ExtraTerm.EARLY_HAND_OVER && value == NO_TICKET && isEmpty()) {
            return MARKED;
        }
        ExtraTerms copy = copyWith(option, value);
        return copy.isEmpty() ? NONE : copy.equals(MARKED) ? MARKED : copy;
    }

    private ExtraTerms copyWith(ExtraTerm option, long value) {
        long[] copy = values.clone();
        copy[ExtraTerm.ALL.indexOf(option)] = value;
        return new ExtraTerms(copy);
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /** Returns the options that are set, in the order of their fields. */
    public List<ExtraTerm> options() {
        List<ExtraTerm> set = new ArrayList<>(1);
        for (ExtraTerm option : ExtraTerm.ALL) {
            if (get(option) != 0) {
                set.add(option);
            }
        }
        return set;
    }

    /** Returns the first log format that supports all these options; 0 if there are none. */
    public int format() {
        int format = 0;
        for (int index = 0; index < values.length; index++) {
            if (values[index] != 0) {
                format = Math.max(format, ExtraTerm.ALL.get(index).format());
            }
        }
        return format;
    }

    /** Returns the acquire with these options in place of its own. */
    public Request.Acquire addTo(Request.Acquire acquire) {
        return new Request.Acquire(
                acquire.session(),
                acquire.number(),
                acquire.answeredUpTo(),
                acquire.queue(),
                acquire.lock(),
                this);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ExtraTerms terms && Arrays.equals(values, terms.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return options().stream().map(option -> option + "=" + get(option)).toList().toString();
    }
}
