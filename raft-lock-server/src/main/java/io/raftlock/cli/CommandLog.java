package io.raftlock.cli;

import io.raftlock.protocol.OneLine;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The log of all commands but {@code server}: warnings and errors, on the standard error. It stands
 * in for Logback, whose configuration takes longer than most commands.
 */
public final class CommandLog implements SLF4JServiceProvider {
    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new NOPMDCAdapter();

    /** Has no effect once a logger exists, or if the user has configured Logback. */
    static void install() {
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("slf4j.provider", CommandLog.class.getName());
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Lines::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {}

    private static final class Lines extends LegacyAbstractLogger {
        Lines(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        /** The commands report by themselves what the client and the engine warn of. */
        @Override
        public boolean isWarnEnabled() {
            return name.equals("io.raftlock.client.internal.link.CredentialsCheck")
                    || !(name.startsWith("io.raftlock.client.") || name.startsWith("com.alipay."));
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable failure) {
            String message = String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments));
            System.err.println("raft-lock: " + OneLine.of(message));
            if (failure != null) {
                failure.printStackTrace(System.err);
            }
        }
    }
}
