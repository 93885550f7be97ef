package io.raftlock.client;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32;

/** The users' view of a striped lock. */
record ClusterStripedLock(String name, int stripes, RaftLockClient client) implements StripedLock {

    @Override
    public DistributedLock get(String key) {
        Objects.requireNonNull(key, "key");
        CRC32 hash = new CRC32();
        hash.update(key.getBytes(StandardCharsets.UTF_8));
        return client.lock(nameOf(name, hash.getValue() % stripes));
    }

    static String nameOf(String name, long stripe) {
        return name + "#" + stripe;
    }

    @Override
    public String toString() {
        return "StripedLock[%s, %d stripes]".formatted(name, stripes);
    }
}
