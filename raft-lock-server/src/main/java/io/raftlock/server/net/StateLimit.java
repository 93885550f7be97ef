package io.raftlock.server.net;

/** The default limits on the heap used by the replicated state. */
public final class StateLimit {
    /** The heap that a node needs with an empty state. */
    private static final long BASE_BYTES = 16L << 20;

    private static final long MIN_BYTES = 1L << 20;

    private StateLimit() {}

    /**
     * Returns the limit of a node that has the heap to itself. While a snapshot is written or
     * loaded, the heap holds up to two copies of the state; the rest is for connections, the log
     * and the garbage collector.
     */
    public static long ofOwnHeap() {
        return percentOfAvailableHeap(40);
    }

    /** Returns the limit of a node that runs inside an application. */
    public static long ofSharedHeap() {
        return percentOfAvailableHeap(10);
    }

    private static long percentOfAvailableHeap(int percent) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return Math.max(MIN_BYTES, (heapBytes - BASE_BYTES) / 100 * percent);
    }
}
