package io.raftlock.server;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.Access;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Detects that other machines can reach the node without TLS or without authentication. For use by
 * any thread.
 */
final class Exposure implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Exposure.class);

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("exposure", true));

    Exposure(NodeConfig config, ReplicatedLog log) {
        this.config = config;
        this.log = log;
    }

    /**
     * Describes the exposure as a phrase that completes a sentence starting with "this node".
     * Returns empty if the node is not exposed, or is exposed intentionally.
     */
    static Optional<String> of(NodeConfig config, ReplicatedLog log) {
        return Stream.concat(config.exposure().stream(), anonymousAccess(config, log).stream())
                .reduce((first, second) -> first + ", and " + second);
    }

    /** Describes anonymous access. Returns empty while this node may not know the users. */
    private static Optional<String> anonymousAccess(NodeConfig config, ReplicatedLog log) {
        if (!config.needsProtection() || !hasLeader(log)) {
            return Optional.empty();
        }
        return log.read(
                state -> log.isCaughtUp() ? anonymousAccess(state.access()) : Optional.empty());
    }

    private static Optional<String> anonymousAccess(Access access) {
        if (!access.isOn()) {
            return Optional.of("serves callers without credentials, as the cluster has no users");
        }
        return Optional.ofNullable(access.find(User.ANYONE.id()))
                .filter(anyone -> !anyone.rights().isEmpty())
                .map(anyone -> "serves callers without credentials as the user \"anyone\"");
    }

    private static boolean hasLeader(ReplicatedLog log) {
        return !log.leadership().leaderId().isEmpty();
    }

    /**
     * Warns of missing TLS immediately, and of missing authentication once the node has caught up.
     */
    void warn() {
        config.exposure()
                .ifPresent(
                        exposure ->
                                logWarning(exposure, "require \"tls\" (docs/operate/security.md)"));
        if (config.needsProtection()) {
            scheduler.scheduleWithFixedDelay(
                    this::checkAuthenticationOnceCaughtUp, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void checkAuthenticationOnceCaughtUp() {
        if (hasLeader(log) && log.isCaughtUp()) {
            anonymousAccess(config, log)
                    .ifPresent(
                            exposure ->
                                    logWarning(
                                            exposure,
                                            "give each client a user (docs/operate/access.md)"));
            close();
        }
    }

    private static void logWarning(String exposure, String remedy) {
        LOG.warn(
                "this node {}: {}, or set \"insecure: true\" if this is intended",
                exposure,
                remedy);
    }

    @Override
    public void close() {
        scheduler.shutdown();
    }
}
