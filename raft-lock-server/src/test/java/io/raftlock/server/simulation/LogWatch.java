package io.raftlock.server.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;

import io.raftlock.client.LockException;

import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Silences the log during a run, and fails the run on an exception that the product only logs. */
final class LogWatch extends TurboFilter {
    private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Timeline timeline;

    private LogWatch(Timeline timeline) {
        this.timeline = timeline;
    }

    static LogWatch start(Timeline timeline) {
        LogWatch watch = new LogWatch(timeline);
        watch.logs.addTurboFilter(watch);
        return watch;
    }

    void end() {
        logs.getTurboFilterList().remove(this);
    }

    @Override
    public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String text,
            Object[] values,
            Throwable thrown) {
        Object last = values == null || values.length == 0 ? thrown : values[values.length - 1];
        if (level.isGreaterOrEqual(Level.WARN)
                && last instanceof Throwable failure
                && !(failure instanceof LockException)
                && !ClientProcess.InjectedError.isCauseOf(failure)
                && !(failure instanceof BatonThreads.Killed)) {
            timeline.fail(failure);
        }
        return FilterReply.DENY;
    }
}
