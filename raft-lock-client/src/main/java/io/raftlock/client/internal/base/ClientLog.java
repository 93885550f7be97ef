package io.raftlock.client.internal.base;

import io.raftlock.io.LogQueue;
import io.raftlock.protocol.OneLine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;

/**
 * A logger whose appenders cannot block the client's threads. It escapes its arguments, which may
 * contain anybody's names. For use by any thread.
 */
public final class ClientLog {
    private static final LogQueue LOG_QUEUE =
            new LogQueue(
                    task -> ClientThreads.daemon("raft-lock-log", task),
                    10_000,
                    dropped ->
                            LoggerFactory.getLogger(ClientLog.class)
                                    .warn(
                                            "the client dropped {} log lines, because logging was blocked",
                                            dropped));

    private final Logger logger;

    public ClientLog(Class<?> source) {
        logger = LoggerFactory.getLogger(source);
    }

    public void debug(String format, @Nullable Object... arguments) {
        if (logger.isDebugEnabled()) {
            write(() -> logger.debug(format, escape(arguments)));
        }
    }

    public void info(String format, @Nullable Object... arguments) {
        write(() -> logger.info(format, escape(arguments)));
    }

    public void warn(String format, @Nullable Object... arguments) {
        write(() -> logger.warn(format, escape(arguments)));
    }

    /** Leaves a last exception as it is, for its stack trace. */
    private static @Nullable Object[] escape(@Nullable Object[] arguments) {
        @Nullable Object[] escaped = Arrays.copyOf(arguments, arguments.length, Object[].class);
        for (int i = 0; i < escaped.length; i++) {
            if (i < escaped.length - 1 || !(escaped[i] instanceof Throwable)) {
                escaped[i] = OneLine.of(String.valueOf(escaped[i]));
            }
        }
        return escaped;
    }

    private static void write(Runnable logCall) {
        ClientThreads.runAside(LOG_QUEUE, logCall);
    }

    /** Waits up to the given time for the queued lines to be written. */
    public static void flush(long nanos) {
        LOG_QUEUE.flush(nanos);
    }
}
