package io.raftlock.server.api;

import io.raftlock.server.wire.HttpNumbers;

/** The number by which the cluster deduplicates a request; see {@link HttpNumbers}. */
record RequestNumber(long value) {
    /** The number of recent request ids that can be retried. */
    static final int WINDOW = HttpNumbers.WINDOW;

    /**
     * Derives the request number.
     *
     * @param field the name of the field that contains the caller's request id
     * @param operation a description of the operation, which is hashed into the number so that an
     *     id reused for another operation is not mistaken for a retry
     */
    static RequestNumber of(Fields fields, String field, String operation) {
        return new RequestNumber(HttpNumbers.of(id(fields, field), operation));
    }

    /** Derives the number of an acquire from its request id, mode and lock name. */
    static RequestNumber ofAcquire(Fields fields, String field, String mode) {
        return new RequestNumber(HttpNumbers.ofAcquire(id(fields, field), mode, fields.name()));
    }

    static long id(Fields fields, String field) {
        return fields.number(field, 1, Integer.MAX_VALUE);
    }

    /**
     * Returns the spare request number, which is reserved for one follow-up to this request, such
     * as cancelling an acquire.
     */
    long spare() {
        return HttpNumbers.spare(value);
    }

    /** Returns the highest request number whose stored response the cluster may discard. */
    long answeredUpTo() {
        return HttpNumbers.answeredUpTo(value);
    }
}
