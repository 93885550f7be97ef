package io.raftlock.client;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.raftlock.client.internal.base.ClientLog;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Catches what a class logs during a test, so that nobody else sees it. */
public final class CaughtLog implements BeforeEachCallback, AfterEachCallback {
    private final Logger logger;
    private final Level level;
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    /**
     * @param source the name of the class below {@code io.raftlock.client.internal}
     * @param level the least that is caught
     */
    public CaughtLog(String source, Level level) {
        logger = (Logger) LoggerFactory.getLogger("io.raftlock.client.internal." + source);
        this.level = level;
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        ClientLog.flush(TimeUnit.MINUTES.toNanos(1));
        events.start();
        logger.addAppender(events);
        logger.setLevel(level);
        logger.setAdditive(false);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        logger.detachAppender(events);
        logger.setLevel(null);
        logger.setAdditive(true);
    }

    public List<ILoggingEvent> events() {
        ClientLog.flush(TimeUnit.MINUTES.toNanos(1));
        return events.list;
    }

    public List<String> lines() {
        return events().stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
