package io.raftlock.server.api;

import io.raftlock.protocol.Login;

import java.util.HexFormat;

/**
 * The number under which the cluster carries a request out once. All nodes and versions must derive
 * the same one.
 *
 * <p>It consists of the caller's id, 30 bits of a hash of what is asked, and a spare bit. Without
 * the hash, a caller who used an id again for another lock would be answered with the grant of the
 * first.
 */
record RequestNumber(long value) {
    /**
     * How many ids can be repeated. Each takes up to two of the answers that a session can keep.
     */
    static final int WINDOW = 2_000;

    private static final int ID_SHIFT = 31;
    private static final long HASH_MASK = 0x7fff_fffeL;

    /**
     * Derives the number.
     *
     * @param field that has the id
     * @param subject what is asked
     */
    static RequestNumber of(Fields fields, String field, String subject) {
        long id = fields.number(field, 1, Integer.MAX_VALUE);
        long hash = HexFormat.fromHexDigitsToLong(Login.hash(subject), 0, 8);
        return new RequestNumber((id << ID_SHIFT) | (hash & HASH_MASK));
    }

    /** Returns the number of the one further command that belongs to the request. */
    long spare() {
        return value + 1;
    }

    /** Returns the highest number whose answer the cluster may forget. */
    long answeredUpTo() {
        return Math.max(0, (((value >> ID_SHIFT) - WINDOW + 1) << ID_SHIFT) - 1);
    }
}
