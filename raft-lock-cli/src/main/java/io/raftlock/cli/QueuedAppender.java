package io.raftlock.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

import io.raftlock.server.logging.NodeLog;

import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/** Makes a Logback appender asynchronous by passing its events through the {@link NodeLog}. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Appender<ILoggingEvent> delegate;

    private QueuedAppender(Appender<ILoggingEvent> delegate) {
        this.delegate = delegate;
    }

    /** Wraps every appender, so that an operator's own configuration is covered too. */
    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLoggerList().forEach(QueuedAppender::wrapAppenders);
        }
    }

    private static void wrapAppenders(Logger logger) {
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(appenders::add);
        for (Appender<ILoggingEvent> delegate : appenders) {
            QueuedAppender wrapper = new QueuedAppender(delegate);
            wrapper.setContext(logger.getLoggerContext());
            wrapper.start();
            logger.detachAppender(delegate);
            logger.addAppender(wrapper);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        NodeLog.submit(
                event.getLoggerName(),
                event.getLevel().isGreaterOrEqual(Level.WARN),
                () -> delegate.doAppend(event));
    }

    @Override
    public void stop() {
        super.stop();
        NodeLog.flush();
        delegate.stop();
    }
}
