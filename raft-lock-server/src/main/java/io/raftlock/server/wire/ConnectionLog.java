package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/**
 * Says why the connections of a port were closed. Callers decide how often that happens, so the
 * lines of a minute are limited. For use by any thread.
 */
public final class ConnectionLog {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AttributeKey<Boolean> CLOSING =
            AttributeKey.valueOf(ConnectionLog.class, "closing");
    static final int MAX_LINES = 20;

    private final String port;
    private long minuteBeganNanos = System.nanoTime();
    private int lines;

    /**
     * @param port its name, which begins each line
     */
    public ConnectionLog(String port) {
        this.port = port;
    }

    /**
     * Closes the connection, and logs why. TLS waits seconds for its last words to leave: meanwhile
     * nothing more is read, and further calls do nothing.
     */
    public void close(Channel channel, String reason) {
        if (channel.isOpen() && channel.attr(CLOSING).setIfAbsent(true) == null) {
            channel.config().setAutoRead(false);
            log(channel, reason, System.nanoTime());
            Sockets.close(channel);
        }
    }

    /** Logs why a connection ends that its port closes after a last answer. */
    public void note(Channel channel, String reason) {
        log(channel, reason, System.nanoTime());
    }

    void log(Channel channel, String reason, long nowNanos) {
        int count = count(nowNanos);
        if (count <= MAX_LINES) {
            LOG.warn(
                    "{}: closed the connection with {}: {}{}",
                    port,
                    channel.remoteAddress(),
                    OneLine.of(reason),
                    count < MAX_LINES ? "" : "; further ones in this minute are not logged");
        }
    }

    private synchronized int count(long nowNanos) {
        if (nowNanos - minuteBeganNanos >= MINUTE_NANOS) {
            minuteBeganNanos = nowNanos;
            lines = 0;
        }
        return ++lines;
    }
}
