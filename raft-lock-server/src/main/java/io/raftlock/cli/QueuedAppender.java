package io.raftlock.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

import io.raftlock.server.logging.LogQueue;

import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/** Puts the {@link LogQueue} in front of a Logback appender. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Appender<ILoggingEvent> output;

    private QueuedAppender(Appender<ILoggingEvent> output) {
        this.output = output;
    }

    /** Wraps every appender, so that an operator's own configuration is covered too. */
    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLoggerList().forEach(QueuedAppender::wrapAppenders);
        }
    }

    private static void wrapAppenders(Logger logger) {
        List<Appender<ILoggingEvent>> outputs = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(outputs::add);
        for (Appender<ILoggingEvent> output : outputs) {
            QueuedAppender queued = new QueuedAppender(output);
            queued.setContext(logger.getLoggerContext());
            queued.start();
            logger.detachAppender(output);
            logger.addAppender(queued);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        LogQueue.SHARED.submit(
                event.getLoggerName(),
                event.getLevel().isGreaterOrEqual(Level.WARN),
                () -> output.doAppend(event));
    }

    @Override
    public void stop() {
        super.stop();
        LogQueue.SHARED.flush();
        output.stop();
    }
}
