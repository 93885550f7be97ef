package io.raftlock.connection;

import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;

import java.util.List;
import java.util.function.LongConsumer;

/**
 * Limits the unanswered bytes on one connection to what its path has lately carried in a given
 * time. Work beyond that waits at the sender, where a keep-alive can pass it, rather than in a
 * socket or a relay. Confined to the connection's thread.
 */
public final class RequestWindow {

    /**
     * A client's minimum: enough for thousands of ordinary requests, which therefore never wait.
     */
    public static final int CLIENT_BYTES = 256 << 10;

    /** A gateway's minimum. Its one thread also handles the responses of all its other callers. */
    public static final int GATEWAY_BYTES = 32 << 10;

    /** A short burst says little about a path, so the window grows by at most this factor. */
    private static final int MAX_GROWTH = 4;

    /** A request without its names and values. */
    private static final int REQUEST_BYTES = 32;

    private final long minBytes;
    private final long horizonNanos;
    private long sentBytes;
    private long answeredBytes;
    private long limitBytes;

    /**
     * Creates the window of a new connection.
     *
     * @param minBytes the size at which the window starts, and below which it does not shrink
     * @param horizonNanos how long the requests in flight may delay a keep-alive
     */
    public RequestWindow(long minBytes, long horizonNanos) {
        this.minBytes = minBytes;
        limitBytes = minBytes;
        this.horizonNanos = horizonNanos;
    }

    public boolean hasRoom() {
        return sentBytes - answeredBytes < limitBytes;
    }

    /** Counts a request, and returns what must be told the time of its response. */
    public LongConsumer send(Request request, long sentNanos) {
        int bytes = REQUEST_BYTES + textLength(request);
        long answeredBefore = answeredBytes;
        sentBytes += bytes;

        return nowNanos -> {
            answeredBytes += bytes;
            double growth = Math.min(MAX_GROWTH, horizonNanos / (nowNanos - sentNanos + 1.0));
            limitBytes = Math.max(minBytes, (long) ((answeredBytes - answeredBefore) * growth));
        };
    }

    /** Estimates the size of what can be long in a request, which saves encoding it twice. */
    private static int textLength(Request request) {
        if (request instanceof Request.Acquire acquire) {
            return acquire.lock().metadata().length() + lengthOf(acquire.lock().names());
        }
        if (request instanceof Request.FirstAttempt first) {
            return textLength(first.request());
        }
        if (request instanceof Request.Transact transact) {
            int length = lengthOf(transact.transaction().keys());
            for (KeyTransaction.Step step : transact.transaction().steps()) {
                length += step.change().value().length();
            }
            return length;
        }
        return REQUEST_BYTES;
    }

    private static int lengthOf(List<LockName> names) {
        int length = 0;
        for (LockName name : names) {
            length += name.value().length();
        }
        return length;
    }
}
