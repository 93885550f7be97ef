package io.raftlock.protocol;

/**
 * The request ids of HTTP callers, which are the high bits of their request numbers. Several
 * numbers share an id, such as those of an acquire and of the command that collects its grant.
 */
public final class RequestIds {
    /** The number of bits below the id. */
    public static final int SHIFT = 31;

    /** How many of a session's most recent ids can be retried. */
    public static final int WINDOW = 2_000;

    /** How many of them keep their answers even at the memory limit. */
    public static final int ALWAYS_KEPT = 100;

    private RequestIds() {}

    public static long of(long number) {
        return number >> SHIFT;
    }
}
