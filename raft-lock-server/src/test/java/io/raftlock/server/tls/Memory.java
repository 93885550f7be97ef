package io.raftlock.server.tls;

import io.netty.buffer.PooledByteBufAllocator;
import io.raftlock.server.wire.Sockets;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Objects;

/** What this process, and so each node in it, keeps. */
final class Memory {
    private Memory() {}

    /** Returns the heap after a full collection, and Netty's buffers that are in use. */
    static long usedBytes() {
        System.gc();
        long heap =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .map(MemoryPoolMXBean::getCollectionUsage)
                        .filter(Objects::nonNull)
                        .mapToLong(MemoryUsage::getUsed)
                        .sum();
        // The pool takes chunks of 4 MiB for each of its arenas, of which large machines have many.
        PooledByteBufAllocator pool = Sockets.ALLOCATOR;
        return heap
                - pool.metric().usedHeapMemory()
                + pool.pinnedHeapMemory()
                + pool.pinnedDirectMemory();
    }
}
