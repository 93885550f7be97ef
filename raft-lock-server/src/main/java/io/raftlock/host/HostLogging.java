package io.raftlock.host;

import io.raftlock.server.raft.engine.ElectionNoise;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Logs through the host application's SLF4J, with the filtering that {@code logback.xml} applies to
 * a standalone node. The node's class loader has its own copy of {@link org.slf4j.LoggerFactory},
 * which finds this class through {@code META-INF/services}. The application's copy comes from the
 * parent class loader.
 */
public final class HostLogging implements SLF4JServiceProvider {
    private final ConcurrentMap<String, Logger> loggers = new ConcurrentHashMap<>();
    private final ElectionNoise noise = new ElectionNoise();
    private @Nullable ILoggerFactory hostFactory;

    @Override
    public void initialize() {
        try {
            hostFactory =
                    (ILoggerFactory)
                            HostLogging.class
                                    .getClassLoader()
                                    .getParent()
                                    .loadClass("org.slf4j.LoggerFactory")
                                    .getMethod("getILoggerFactory")
                                    .invoke(null);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "SLF4J is not on the application's class path", failure);
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> loggers.computeIfAbsent(name, this::logger);
    }

    private Logger logger(String name) {
        if (hostFactory == null) {
            throw new IllegalStateException("not initialized");
        }
        return new HostLogger(hostFactory.getLogger(name), noise);
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    /** Returns null, because the application's adapter is already installed. */
    @Override
    public @Nullable MDCAdapter getMDCAdapter() {
        return null;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }
}
