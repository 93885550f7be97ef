package io.raftlock.server.tls;

import io.netty.buffer.PooledByteBufAllocator;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Objects;

/** What this process, and so each node in it, keeps. */
final class Memory {
    private Memory() {}

    /** Returns the heap after a full collection, and Netty's direct buffers that are in use. */
    static long usedBytes() {
        System.gc();
        long heap =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .map(MemoryPoolMXBean::getCollectionUsage)
                        .filter(Objects::nonNull)
                        .mapToLong(MemoryUsage::getUsed)
                        .sum();
        return heap + PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    }
}
