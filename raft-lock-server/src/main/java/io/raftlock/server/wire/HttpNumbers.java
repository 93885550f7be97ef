package io.raftlock.server.wire;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;

import java.util.HexFormat;

/**
 * The request numbers of HTTP callers. All nodes and versions must derive the same ones.
 *
 * <p>A number consists of the caller's id, 30 bits of a hash of what is asked, and a spare bit.
 * Without the hash, a caller who used an id again for another lock would be answered with the grant
 * of the first. The hash also lets any leader recognize an HTTP acquire in the replicated state.
 */
public final class HttpNumbers {
    /** How many ids can be repeated. A session can keep four answers for each. */
    public static final int WINDOW = 2_000;

    /** So many fit into the response to a keep-alive, each with a recall. */
    public static final int MAX_HOLDS_PER_KEEP_ALIVE = 500;

    private static final int ID_SHIFT = 31;
    private static final long HASH_MASK = 0x7fff_fffeL;

    /** No request of an HTTP caller has a lower number. */
    public static final long LOWEST = 1L << ID_SHIFT;

    private HttpNumbers() {}

    /** Derives the number from the caller's id and a text that says what is asked. */
    public static long of(long id, String subject) {
        long hash = HexFormat.fromHexDigitsToLong(Login.hash(subject), 0, 8);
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

    /** Returns the caller's id in a number. */
    public static long id(long number) {
        return number >> ID_SHIFT;
    }

    /** Returns the number of the one further command that belongs to a request. */
    public static long spare(long number) {
        return number + 1;
    }

    /** Returns the highest number whose answer the cluster may forget once it has this one. */
    public static long answeredUpTo(long number) {
        return Math.max(0, ((id(number) - WINDOW + 1) << ID_SHIFT) - 1);
    }
}
