package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts and logs failed handshakes. Each combination of host and reason is logged at most once a
 * minute, because a failing peer retries immediately. For use by any thread.
 */
final class HandshakeLog {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeLog.class);
    private static final long REPEAT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_REMEMBERED_LINES = 1_000;

    private final AtomicLong failures = new AtomicLong();

    /** When each line was last logged, the oldest first. */
    private final SequencedMap<String, Long> loggedNanos = new LinkedHashMap<>();

    /**
     * Records a refused inbound connection.
     *
     * @param reason completes a sentence about the caller, such as "does not speak TLS"
     */
    void refused(String port, Channel caller, String reason) {
        failures.incrementAndGet();
        String host =
                caller.remoteAddress() instanceof InetSocketAddress address
                        ? address.getAddress().getHostAddress()
                        : String.valueOf(caller.remoteAddress());
        log("%s: refused %s: it %s".formatted(port, host, reason));
    }

    /**
     * Records a failed connection to another node.
     *
     * @param reason completes a sentence about the other node
     */
    void notConnected(String node, String reason) {
        failures.incrementAndGet();
        log("no connection to %s: it %s".formatted(node, reason));
    }

    private void log(String line) {
        if (shouldLog(line)) {
            LOG.warn(OneLine.of(line));
        }
    }

    private synchronized boolean shouldLog(String line) {
        long now = System.nanoTime();
        Long lastLoggedNanos = loggedNanos.get(line);
        if (lastLoggedNanos != null && now - lastLoggedNanos < REPEAT_INTERVAL_NANOS) {
            return false;
        }
        loggedNanos.putLast(line, now);
        if (loggedNanos.size() > MAX_REMEMBERED_LINES) {
            loggedNanos.pollFirstEntry();
        }
        return true;
    }

    long failures() {
        return failures.get();
    }
}
