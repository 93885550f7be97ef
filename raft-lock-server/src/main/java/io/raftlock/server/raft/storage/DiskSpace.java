package io.raftlock.server.raft.storage;

/**
 * The free space for a node's log.
 *
 * @param freeBytes the free space at the last check, or -1 if unknown
 * @param isLow whether space is so low that the node transfers leadership
 */
public record DiskSpace(long freeBytes, boolean isLow) {
    public static final DiskSpace UNKNOWN = new DiskSpace(-1, false);

    private static final long MIB = 1 << 20;

    /** Returns the free space as text, such as {@code 12 MiB}. */
    public String free() {
        return freeBytes < 0 ? "unknown" : mib(freeBytes);
    }

    /** Formats a size in whole MiB. */
    public static String mib(long bytes) {
        return bytes / MIB + " MiB";
    }
}
