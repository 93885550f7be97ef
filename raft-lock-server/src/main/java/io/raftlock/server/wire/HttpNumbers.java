package io.raftlock.server.wire;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.RequestIds;

import java.util.HexFormat;

/**
 * Derives the request numbers by which the state machine recognizes retries of HTTP requests. All
 * nodes and versions must derive the same numbers.
 *
 * <p>A number consists of the request id that the caller chose, 30 bits of a hash of the operation,
 * and a low bit that is set only for the request's {@linkplain #spare follow-up command}. Without
 * the hash, a caller who reused an id for another lock would receive the grant of the first lock.
 * The hash also lets any leader recognize an HTTP acquire in the replicated state.
 */
public final class HttpNumbers {
    /**
     * The size of the retry window: how many of a session's most recent request ids can be retried.
     * A session has room for four stored responses per id.
     */
    public static final int WINDOW = RequestIds.WINDOW;

    /**
     * The number of holds that fit in a keep-alive response even if every one of them is being
     * recalled.
     */
    public static final int MAX_HOLDS_PER_KEEP_ALIVE = 500;

    private static final int ID_SHIFT = RequestIds.SHIFT;
    private static final long HASH_MASK = 0x7fff_fffeL;

    /** The lower bound of HTTP request numbers. */
    public static final long LOWEST = 1L << ID_SHIFT;

    private HttpNumbers() {}

    /** Derives a request number from the caller's request id and a description of the operation. */
    public static long of(long id, String operation) {
        long hash = HexFormat.fromHexDigitsToLong(Login.hash(operation), 0, 8);
        return (id << ID_SHIFT) | (hash & HASH_MASK);
    }

    /** Derives the number of an acquire, whose mode is named as in the HTTP API. */
    public static long ofAcquire(long id, String mode, LockName name) {
        return of(id, "acquire " + mode + " " + name);
    }

    /** Whether the acquire with this number has come through the HTTP API. */
    public static boolean isAcquire(long number, LockRequest lock) {
        return number >= LOWEST
                && lock.owner() == number
                && number == ofAcquire(id(number), modeName(lock.mode()), lock.name());
    }

    private static String modeName(LockMode mode) {
        return switch (mode.kind()) {
            case MUTEX -> "mutex";
            case READ_WRITE -> mode.equals(LockMode.READ) ? "read" : "write";
            case SEMAPHORE -> "semaphore";
            case LATCH -> "latch";
        };
    }

    /** Extracts the caller's request id from a request number. */
    public static long id(long number) {
        return RequestIds.of(number);
    }

    /**
     * Returns the request's spare number, which is reserved for one follow-up command, such as
     * cancelling an acquire.
     */
    public static long spare(long number) {
        return number + 1;
    }

    /**
     * Returns the number up to which requests count as answered once the given request has arrived.
     * Those requests are outside the {@linkplain #WINDOW retry window}, so the cluster may discard
     * their responses.
     */
    public static long answeredUpTo(long number) {
        return Math.max(0, ((id(number) - WINDOW + 1) << ID_SHIFT) - 1);
    }
}
