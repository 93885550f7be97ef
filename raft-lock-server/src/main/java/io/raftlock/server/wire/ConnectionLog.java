package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/**
 * Logs why a port's connections were closed. Remote callers control how often that happens, so the
 * lines per minute are limited. For use by any thread.
 */
public final class ConnectionLog {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AttributeKey<Boolean> CLOSING =
            AttributeKey.valueOf(ConnectionLog.class, "closing");
    static final int MAX_LINES = 20;

    private final String port;
    private long minuteStartNanos = System.nanoTime();
    private int lines;

    /**
     * Creates the log for a port.
     *
     * @param port the port's name, which prefixes each line
     */
    public ConnectionLog(String port) {
        this.port = port;
    }

    /**
     * Closes the connection and logs the reason. A TLS close can take seconds to flush; during that
     * time nothing more is read, and further calls have no effect.
     */
    public void close(Channel channel, String reason) {
        if (channel.isOpen() && channel.attr(CLOSING).setIfAbsent(true) == null) {
            channel.config().setAutoRead(false);
            log(channel, reason, System.nanoTime());
            channel.close();
        }
    }

    /**
     * Logs the reason without closing the connection, for a port that sends a final response first.
     */
    public void note(Channel channel, String reason) {
        log(channel, reason, System.nanoTime());
    }

    void log(Channel channel, String reason, long nowNanos) {
        int count = countLine(nowNanos);
        if (count <= MAX_LINES) {
            LOG.warn(
                    "{}: closed the connection with {}: {}{}",
                    port,
                    channel.remoteAddress(),
                    OneLine.of(reason),
                    count < MAX_LINES ? "" : "; further ones in this minute are not logged");
        }
    }

    private synchronized int countLine(long nowNanos) {
        if (nowNanos - minuteStartNanos >= MINUTE_NANOS) {
            minuteStartNanos = nowNanos;
            lines = 0;
        }
        return ++lines;
    }
}
