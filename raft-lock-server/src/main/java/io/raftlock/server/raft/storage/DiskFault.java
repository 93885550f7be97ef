package io.raftlock.server.raft.storage;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Locale;

/** A reason why an otherwise healthy disk rejects writes. */
public enum DiskFault {
    FULL("no space left", "the disk is full", "free up space and start the node again"),
    QUOTA(
            "quota exceeded",
            "the disk quota of the node's user is used up",
            "free up space or raise the quota, and start the node again"),
    READ_ONLY(
            "read-only file system",
            "the file system is read-only",
            "find out why, mount it read-write, and start the node again");

    /** With less free space than this, an unknown error is attributed to a full disk. */
    private static final long FULL_BYTES = 64 * 1024;

    /** A substring of the system's error message in an English locale. */
    private final String messageFragment;

    private final String description;
    private final String advice;

    DiskFault(String messageFragment, String description, String advice) {
        this.messageFragment = messageFragment;
        this.description = description;
        this.advice = advice;
    }

    /**
     * Returns {@code "(reason): advice"}, to be appended to a message for the operator.
     *
     * @param path the path that could not be written
     * @param defaultAdvice the advice to give if the cause is none of these faults
     */
    static String explain(Path path, Throwable failure, String defaultAdvice) {
        DiskFault fault = of(path, failure);
        return "(%s): %s"
                .formatted(reason(path, failure), fault == null ? defaultAdvice : fault.advice);
    }

    /** Returns why the path could not be written, in words for the operator. */
    public static String reason(Path path, Throwable failure) {
        DiskFault fault = of(path, failure);
        if (fault == null) {
            return failure.toString();
        }
        return fault == FULL ? fault.description + freeSpace(path) : fault.description;
    }

    /** Returns what is wrong with the disk, or null if the failure has another cause. */
    static @Nullable DiskFault of(Path path, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            for (DiskFault fault : values()) {
                if (message.contains(fault.messageFragment)) {
                    return fault;
                }
            }
            if (isDiskError(cause)) {
                // The message may be localized, so inspect the disk itself.
                return seenOn(path);
            }
        }
        return null;
    }

    private static boolean isDiskError(Throwable failure) {
        if (failure instanceof RocksDBException rocks) {
            Status status = rocks.getStatus();
            return status != null && status.getCode() == Status.Code.IOError;
        }
        return failure instanceof IOException && !(failure instanceof AccessDeniedException);
    }

    /**
     * Returns the fault that can currently be seen on the disk that holds the path, or null if none
     * is evident.
     */
    public static @Nullable DiskFault seenOn(Path path) {
        Path existingPath = Disks.nearestExisting(path);
        if (Disks.isReadOnly(existingPath)) {
            return READ_ONLY;
        }
        try {
            return Disks.freeBytes(existingPath) < FULL_BYTES ? FULL : null;
        } catch (IOException unknown) {
            return null;
        }
    }

    private static String freeSpace(Path path) {
        try {
            return ", " + DiskSpace.mib(Disks.freeBytes(Disks.nearestExisting(path))) + " free";
        } catch (IOException unknown) {
            return "";
        }
    }
}
