package io.raftlock.server.wire;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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

    /** The purpose of a connection, which determines how many descriptors it must leave free. */
    public enum Use {
        /**
         * A monitoring connection. It leaves the fewest descriptors free, so that health checks
         * work while clients are turned away.
         */
        MONITORING,
        /** A connection to the client port. */
        CLIENT,
        /**
         * An HTTP or Redis connection. It leaves the most descriptors free, because its client can
         * use another node, whereas Java clients need room on the leader.
         */
        GATEWAY;

        long reserve(long limit) {
            return switch (this) {
                case MONITORING -> RESERVE / 2;
                case CLIENT -> RESERVE;
                case GATEWAY -> RESERVE + limit / 4;
            };
        }

        /**
         * Returns whether an accepted channel may stay open. An in-process channel needs no
         * descriptor.
         */
        public boolean admit(Channel channel) {
            return !(channel instanceof SharedSocket) || tryTake();
        }

        /** Counts a new socket, or returns false if it would cut into the reserve. */
        public boolean tryTake() {
            return OF_PROCESS.tryTake(this, System.nanoTime());
        }
    }

    record Count(long limit, long open) {
        static final Count UNLIMITED = new Count(Integer.MAX_VALUE, 0);
        static final Count NONE_LEFT = new Count(0, 0);
    }

    private static final long RESERVE = 256;

    /** Counting takes milliseconds, so one count admits up to this many connections. */
    private static final long MAX_SOCKETS_PER_COUNT = 1_024;

    private static final long RECOUNT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The instance that all nodes in this process share. */
    public static final FileDescriptors OF_PROCESS = new FileDescriptors(FileDescriptors::count);

    private final Supplier<Count> counter;
    private Count lastCount = Count.NONE_LEFT;
    private long lastCountNanos = System.nanoTime() - RECOUNT_INTERVAL_NANOS;
    private long takenSinceCount;
    private volatile long lastWarningNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    FileDescriptors(Supplier<Count> counter) {
        this.counter = counter;
    }

    /** Whether connections were refused within the last minute. */
    public boolean isRefusing() {
        return System.nanoTime() - lastWarningNanos < WARNING_INTERVAL_NANOS;
    }

    synchronized boolean tryTake(Use use, long nowNanos) {
        if (!hasRoomFor(use)
                && (takenSinceCount > 0 || nowNanos - lastCountNanos >= RECOUNT_INTERVAL_NANOS)) {
            lastCount = counter.get();
            lastCountNanos = nowNanos;
            takenSinceCount = 0;
        }
        if (hasRoomFor(use)) {
            takenSinceCount++;
            return true;
        }
        if (nowNanos - lastWarningNanos >= WARNING_INTERVAL_NANOS) {
            lastWarningNanos = nowNanos;
            LOG.warn(
                    "refuses new connections to keep file descriptors for storage and peers: raise the limit on open files (ulimit -n, LimitNOFILE), or close clients");
        }
        return false;
    }

    /**
     * Returns whether the last count allows another socket. Only half of the spare descriptors may
     * be used, because other code opens files too.
     */
    private boolean hasRoomFor(Use use) {
        long spare = lastCount.limit - lastCount.open - use.reserve(lastCount.limit);
        return takenSinceCount < MAX_SOCKETS_PER_COUNT && 2 * takenSinceCount < spare;
    }

    /** Counts the open descriptors. Without Linux's /proc, no limit is assumed. */
    private static Count count() {
        Path limits = Path.of("/proc/self/limits");
        Path descriptors = Path.of("/proc/self/fd");
        if (!Files.isReadable(limits) || !Files.isReadable(descriptors)) {
            return Count.UNLIMITED;
        }
        try (Stream<Path> open = Files.list(descriptors)) {
            Matcher limit = LIMIT.matcher(Files.readString(limits));
            return limit.find()
                    ? new Count(Long.parseLong(limit.group(1)), open.count())
                    : Count.UNLIMITED;
        } catch (IOException | UncheckedIOException noneLeft) {
            return Count.NONE_LEFT;
        }
    }
}
