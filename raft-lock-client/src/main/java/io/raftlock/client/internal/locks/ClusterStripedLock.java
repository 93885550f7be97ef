package io.raftlock.client.internal.locks;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.StripedLock;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32;

/** A handle to a striped lock in the cluster. */
public record ClusterStripedLock(String name, int stripes, Locks locks) implements StripedLock {

    @Override
    public DistributedLock get(String key) {
        Objects.requireNonNull(key, "key");
        CRC32 hash = new CRC32();
        hash.update(key.getBytes(StandardCharsets.UTF_8));
        return locks.lock(new LockName(nameOf(name, hash.getValue() % stripes)), LockMode.MUTEX);
    }

    public static String nameOf(String name, long stripe) {
        return name + "#" + stripe;
    }

    @Override
    public String toString() {
        return "StripedLock[%s, %s stripes]".formatted(name, stripes);
    }
}
