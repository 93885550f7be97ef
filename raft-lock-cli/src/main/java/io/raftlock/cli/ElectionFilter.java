package io.raftlock.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

import io.raftlock.server.raft.engine.ElectionNoise;

/**
 * Drops the engine's {@linkplain ElectionNoise routine election warnings} from the log output of a
 * standalone node.
 */
public final class ElectionFilter extends Filter<ILoggingEvent> {
    private final ElectionNoise noise = new ElectionNoise();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return event.getLevel().isGreaterOrEqual(Level.WARN)
                        && noise.contains(
                                event.getLoggerName(),
                                event.getMessage(),
                                event::getFormattedMessage,
                                event.getTimeStamp())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
