package io.raftlock.server.logging;

import io.raftlock.io.LogQueue;
import io.raftlock.thread.Daemons;

import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/** The log output of all nodes in this process. For use by any thread. */
public final class NodeLog {
    public static final LogQueue QUEUE =
            new LogQueue(Daemons.factory("raft-lock-log"), 16_384, NodeLog::warnOfDropped);

    private NodeLog() {}

    private static void warnOfDropped(long lines) {
        LoggerFactory.getLogger(NodeLog.class)
                .warn(
                        "{} log lines were dropped, because the log output was blocked or too slow",
                        lines);
    }

    /**
     * Queues the writing of a line. Warnings, errors and the audit log are the last to be dropped.
     */
    public static void submit(String logger, boolean isWarning, Runnable writeLine) {
        QUEUE.submit(isWarning || logger.equals("io.raftlock.audit"), writeLine);
    }

    /** Waits for the queued lines, but only briefly: blocked output must not prevent an exit. */
    public static void flush() {
        QUEUE.flush(TimeUnit.MILLISECONDS.toNanos(500));
    }
}
