package io.raftlock.server.wire;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps connections from using up the file descriptors that storage and peers need. It counts what
 * the whole process has open, since ports, nodes and an embedding application share one limit. For
 * use by any thread.
 */
public final class FileDescriptors {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);
    private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d+)");

    /** For the client port, the gateways, and the links that HTTP sessions have to the leader. */
    public static final FileDescriptors FOR_CLIENTS =
            new FileDescriptors(256, FileDescriptors::countFree);

    /**
     * Reaches further into the reserve, so that health checks work while clients are turned away.
     */
    public static final FileDescriptors FOR_MONITORING =
            new FileDescriptors(128, FileDescriptors::countFree);

    /** Counting takes milliseconds, so one count admits up to this many connections. */
    private static final long MAX_CREDIT = 1_024;

    private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int reserve;
    private final LongSupplier free;
    private long credit;
    private long recountNanos = System.nanoTime();
    private long warningNanos = recountNanos;
    private boolean isExhausted;

    FileDescriptors(int reserve, LongSupplier free) {
        this.reserve = reserve;
        this.free = free;
    }

    /** Whether an accepted channel may stay open. One within this process needs no descriptor. */
    public boolean admit(Channel channel) {
        return !(channel instanceof SharedSocket) || tryTake();
    }

    /** Counts a new socket, or returns false if it would cut into the reserve. */
    public boolean tryTake() {
        return tryTake(System.nanoTime());
    }

    synchronized boolean tryTake(long nowNanos) {
        if (credit == 0 && (!isExhausted || nowNanos - recountNanos >= 0)) {
            // Only half, as others open files too.
            credit = Math.max(0, Math.min(MAX_CREDIT, (free.getAsLong() - reserve + 1) / 2));
            isExhausted = credit == 0;
            recountNanos = nowNanos + RECOUNT_NANOS;
        }
        if (credit > 0) {
            credit--;
            return true;
        }
        if (nowNanos - warningNanos >= 0) {
            warningNanos = nowNanos + WARNING_NANOS;
            LOG.warn(
                    "refuses new connections to keep {} file descriptors for storage and peers: raise the limit on open files (ulimit -n, LimitNOFILE), or close clients",
                    reserve);
        }
        return false;
    }

    /** Without Linux's /proc, there is no known limit. */
    private static long countFree() {
        Path limits = Path.of("/proc/self/limits");
        Path descriptors = Path.of("/proc/self/fd");
        if (!Files.isReadable(limits) || !Files.isReadable(descriptors)) {
            return Integer.MAX_VALUE;
        }
        try (Stream<Path> open = Files.list(descriptors)) {
            Matcher limit = LIMIT.matcher(Files.readString(limits));
            return limit.find() ? Long.parseLong(limit.group(1)) - open.count() : Integer.MAX_VALUE;
        } catch (IOException | UncheckedIOException noneLeft) {
            return 0;
        }
    }
}
