package io.raftlock.host;

import io.raftlock.server.logging.NodeLog;
import io.raftlock.server.raft.engine.ElectionNoise;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Forwards to a logger of the host application, dropping messages that only the Raft engine's
 * developers need.
 */
final class HostLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    /**
     * The minimum level by logger name prefix. The longest matching prefix applies. An empty value
     * disables the logger.
     */
    private static final Map<String, Optional<Level>> MIN_LEVELS =
            Map.of(
                    "com.alipay.sofa.jraft.core.Replicator", Optional.empty(),
                    "com.alipay.sofa.jraft.rpc.impl.AbstractClientService", Optional.empty(),
                    "com.alipay.sofa.jraft.util.SignalHelper", Optional.empty(),
                    "com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage",
                            Optional.of(Level.ERROR),
                    "com.alipay", Optional.of(Level.WARN),
                    "io.netty", Optional.of(Level.WARN));

    private final transient Logger delegate;
    private final transient ElectionNoise electionNoise;
    private final int minLevel;

    HostLogger(Logger delegate, ElectionNoise electionNoise) {
        this.name = delegate.getName();
        this.delegate = delegate;
        this.electionNoise = electionNoise;
        this.minLevel =
                MIN_LEVELS.entrySet().stream()
                        .filter(each -> name.startsWith(each.getKey()))
                        .max(Map.Entry.comparingByKey())
                        .map(each -> each.getValue().map(Level::toInt).orElse(Integer.MAX_VALUE))
                        .orElse(Level.TRACE.toInt());
    }

    private boolean isEnabled(Level level) {
        return level.toInt() >= minLevel && delegate.isEnabledForLevel(level);
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.ERROR);
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String message,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String text = MessageFormatter.basicArrayFormat(message, arguments);
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        boolean isWarningOrError = level.toInt() >= Level.WARN.toInt();
        boolean isNoise =
                isWarningOrError
                        && electionNoise.contains(
                                name, String.valueOf(message), () -> text, nowMillis);
        if (!isNoise) {
            NodeLog.submit(
                    name,
                    isWarningOrError,
                    () -> delegate.atLevel(level).setCause(thrown).log(text));
        }
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }
}
