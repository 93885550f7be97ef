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
 * Logs through the program's SLF4J, and leaves out what {@code logback.xml} does in a process of
 * the node's own. The node's class loader has its own copy of {@link org.slf4j.LoggerFactory},
 * which finds this class by its name in {@code META-INF/services}; the program's is that of the
 * parent.
 */
public final class HostLogging implements SLF4JServiceProvider {
    private final ConcurrentMap<String, Logger> loggers = new ConcurrentHashMap<>();
    private final ElectionNoise noise = new ElectionNoise();
    private @Nullable ILoggerFactory program;

    @Override
    public void initialize() {
        try {
            program =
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
        if (program == null) {
            throw new IllegalStateException("not initialized");
        }
        return new HostLogger(program.getLogger(name), noise);
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    /** None: the program's own is in place already. */
    @Override
    public @Nullable MDCAdapter getMDCAdapter() {
        return null;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }
}
