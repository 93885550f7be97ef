package io.raftlock.client;

/**
 * A fixed number of locks, the stripes, for any number of keys. A key always has the same stripe,
 * but shares it with other keys, so that two keys may exclude each other.
 *
 * <pre>{@code
 * StripedLock customers = client.striped("customers", 64);
 * customers.get("Zo\u00eb").run(() -> bill("Zo\u00eb"));
 * }</pre>
 *
 * <p>Do not use grants to hold the locks of several keys: grants are not reentrant, so two keys
 * with the same stripe would block each other. A thread can lock several keys with {@link
 * DistributedLock#lock}; to avoid deadlocks, it should lock them in the order of {@link
 * DistributedLock#name}.
 *
 * <p>All applications must use the same number of stripes. Otherwise they acquire different locks
 * for the same key.
 */
public interface StripedLock {

    /** Returns the common prefix of the stripes' names. */
    String name();

    /** Returns the number of locks. */
    int stripes();

    /**
     * Returns the lock for the given key. The stripe number is the CRC-32 of the key in UTF-8, as
     * an unsigned number, modulo the number of stripes. For example, the CRC-32 of the key {@code
     * 123456789} is {@code cbf43926}; with 64 stripes and the name {@code accounts}, its lock is
     * {@code accounts#38}. This mapping will not change in future releases.
     *
     * @param key any string
     */
    DistributedLock get(String key);
}
