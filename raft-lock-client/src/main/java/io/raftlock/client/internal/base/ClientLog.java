package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A logger whose appenders cannot block the client's threads. For use by any thread. */
public final class ClientLog {
    private static final Diagnostics LOG_QUEUE = new Diagnostics("raft-lock-log", 10_000);

    private final Logger logger;

    public ClientLog(Class<?> source) {
        logger = LoggerFactory.getLogger(source);
    }

    public void debug(String format, @Nullable Object... arguments) {
        if (logger.isDebugEnabled()) {
            write(() -> logger.debug(format, arguments));
        }
    }

    public void info(String format, @Nullable Object... arguments) {
        write(() -> logger.info(format, arguments));
    }

    public void warn(String format, @Nullable Object... arguments) {
        write(() -> logger.warn(format, arguments));
    }

    private void write(Runnable logCall) {
        LOG_QUEUE.run(
                () -> {
                    logCall.run();
                    long dropped = LOG_QUEUE.takeDropped();
                    if (dropped > 0) {
                        logger.warn(
                                "the client dropped {} log lines, because logging was blocked",
                                dropped);
                    }
                });
    }

    /** Waits up to the given time for the queued lines to be written. */
    public static void flush(long nanos) {
        LOG_QUEUE.flush(nanos);
    }
}
