package io.raftlock.cli;

import io.raftlock.protocol.OneLine;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

import java.util.stream.Stream;

/**
 * The SLF4J provider for every command except {@code server}. It prints warnings and errors to
 * standard error, and replaces Logback, which takes longer to configure than most commands take to
 * run.
 */
public final class CommandLog extends NOP_FallbackServiceProvider {

    /**
     * Selects this provider. Has no effect once a logger exists, or if the user has configured
     * Logback.
     */
    static void install() {
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("slf4j.provider", CommandLog.class.getName());
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return StandardErrorLogger::new;
    }

    private static final class StandardErrorLogger extends LegacyAbstractLogger {
        StandardErrorLogger(String name) {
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

        /**
         * Suppresses warnings from the client library, Netty and JRaft, because the commands report
         * those problems themselves. The warning that the cluster ignores the credentials is still
         * printed.
         */
        @Override
        public boolean isWarnEnabled() {
            return name.equals("io.raftlock.client.internal.link.CredentialsCheck")
                    || Stream.of("io.raftlock.client.", "io.netty.", "com.alipay.")
                            .noneMatch(name::startsWith);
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
