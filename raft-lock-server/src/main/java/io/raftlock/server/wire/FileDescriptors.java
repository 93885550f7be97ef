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
 * Keeps connections from using up the file descriptors that storage and peers need. It counts the
 * open descriptors of the whole process, since ports, nodes and an embedding application share one
 * limit. For use by any thread.
 */
public final class FileDescriptors {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);
    private static final Pattern LIMIT_PATTERN = Pattern.compile("Max open files +(\\d+)");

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

        /** Returns how many descriptors must stay free, given the process's limit on open files. */
        long reserve(long limit) {
            return switch (this) {
                case MONITORING -> RESERVED_DESCRIPTORS / 2;
                case CLIENT -> RESERVED_DESCRIPTORS;
                case GATEWAY -> RESERVED_DESCRIPTORS + limit / 4;
            };
        }

        /**
         * Takes a descriptor for an accepted channel, or returns false if too few would be left
         * free. An in-memory channel needs none.
         */
        public boolean admit(Channel channel) {
            return !(channel instanceof SharedSocket)
                    || OF_PROCESS.tryTake(this, System.nanoTime());
        }
    }

    /** The process's limit on file descriptors, and the number that are open. */
    record Count(long limit, long open) {
        static final Count UNLIMITED = new Count(Integer.MAX_VALUE, 0);
        static final Count NONE_LEFT = new Count(0, 0);
    }

    private static final long RESERVED_DESCRIPTORS = 256;

    /**
     * The maximum number of sockets admitted before the open descriptors are counted again.
     * Counting takes milliseconds, which is too slow to do for every socket.
     */
    private static final long MAX_SOCKETS_PER_COUNT = 1_024;

    private static final long RECOUNT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The instance that all nodes in this process share. */
    public static final FileDescriptors OF_PROCESS = new FileDescriptors(FileDescriptors::count);

    private final Supplier<Count> counter;
    private Count lastCount = Count.NONE_LEFT;
    private long lastCountNanos = System.nanoTime() - RECOUNT_INTERVAL_NANOS;
    private long socketsSinceLastCount;
    private volatile long lastWarningNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    FileDescriptors(Supplier<Count> counter) {
        this.counter = counter;
    }

    /** Whether a warning about refused connections was logged within the last minute. */
    public boolean isRefusing() {
        return System.nanoTime() - lastWarningNanos < WARNING_INTERVAL_NANOS;
    }

    synchronized boolean tryTake(Use use, long nowNanos) {
        if (!hasRoomFor(use)
                && (socketsSinceLastCount > 0
                        || nowNanos - lastCountNanos >= RECOUNT_INTERVAL_NANOS)) {
            lastCount = counter.get();
            lastCountNanos = nowNanos;
            socketsSinceLastCount = 0;
        }
        if (hasRoomFor(use)) {
            socketsSinceLastCount++;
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
        return socketsSinceLastCount < MAX_SOCKETS_PER_COUNT && 2 * socketsSinceLastCount < spare;
    }

    /** Counts the open descriptors. Without Linux's /proc, no limit is assumed. */
    private static Count count() {
        Path limits = Path.of("/proc/self/limits");
        Path descriptors = Path.of("/proc/self/fd");
        if (!Files.isReadable(limits) || !Files.isReadable(descriptors)) {
            return Count.UNLIMITED;
        }
        try (Stream<Path> open = Files.list(descriptors)) {
            Matcher limit = LIMIT_PATTERN.matcher(Files.readString(limits));
            return limit.find()
                    ? new Count(Long.parseLong(limit.group(1)), open.count())
                    : Count.UNLIMITED;
        } catch (IOException | UncheckedIOException noneLeft) {
            return Count.NONE_LEFT;
        }
    }
}
