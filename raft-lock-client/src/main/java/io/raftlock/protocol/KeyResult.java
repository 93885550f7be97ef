package io.raftlock.protocol;

import java.util.List;

/**
 * The result of a {@link KeyTransaction}.
 *
 * @param trueTests a bit mask of the tests that were true; bit 0 is the first test
 * @param hasTaken whether the transaction created a key under a name that was free
 * @param keys the keys in the order of the transaction's names
 */
public record KeyResult(long trueTests, boolean hasTaken, List<Key> keys) {
    public KeyResult {
        keys = List.copyOf(keys);
    }

    /**
     * The result for one name. Each component is empty or 0 if no key has that name.
     *
     * @param value the value before the transaction, if the transaction reads values. If it tests
     *     the count of the key, this is that count as a big-endian integer
     * @param ttlMillis the TTL before the transaction; 0 without an expiry
     * @param token the token after the transaction; 0 if the token was issued before the cluster
     *     was restored
     */
    public record Key(Bytes value, long ttlMillis, long token) {
        public Key {
            if (value.length() > KeyTransaction.MAX_VALUE_BYTES) {
                throw new IllegalArgumentException("value too long: " + value.length() + " bytes");
            }
        }
    }
}
