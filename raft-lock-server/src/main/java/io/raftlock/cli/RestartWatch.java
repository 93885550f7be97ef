package io.raftlock.cli;

import io.raftlock.connection.Connection;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Detects a node's restart by a change in its start time. Older versions do not report a start
 * time; such a node counts as restarted once the initial connection has closed and the node
 * responds on a new one. Neither check has to observe the node while it is down. Owned by one
 * thread.
 */
final class RestartWatch {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeCalls calls;
    private final HostPort address;

    /**
     * The observation made at construction, or empty if the node was down. Its connection is closed
     * together with {@link #calls}.
     */
    private final Optional<Observation> initialObservation;

    /** An open connection, and the node's start time unless the node is too old to report it. */
    private record Observation(Connection connection, Optional<Long> startMillis) {}

    RestartWatch(NodeCalls calls, NodeAnswer node) {
        this.calls = calls;
        address = node.endpoint().address();
        if (node.endpoint().relay() != null) {
            throw new CommandException(
                    ExitCode.NOT_REDUNDANT,
                    ("%s answers only through a follower, which ends with its leadership: add an"
                                    + " address that leads to %s to --endpoints")
                            .formatted(node.name(), node.name()));
        }
        initialObservation = observe();
        if (initialObservation.isEmpty() && node instanceof NodeAnswer.Up) {
            throw new CommandException(
                    ExitCode.NOT_REDUNDANT,
                    node.label() + " has stopped answering: see its log, and try again");
        }
    }

    boolean hasRestarted() {
        if (initialObservation
                .filter(
                        old ->
                                old.startMillis().isPresent()
                                        && queryStartTime(old.connection())
                                                .equals(initialObservation))
                .isPresent()) {
            return false;
        }
        // Check the old connection before opening a new one. A response proves a restart only if
        // the old connection had already closed.
        boolean isOldConnectionClosed =
                initialObservation.filter(old -> old.connection().isOpen()).isEmpty();
        Optional<Observation> newObservation = observe();
        if (newObservation.isEmpty()) {
            return false;
        }
        newObservation.get().connection().close();
        Optional<Long> initialStartMillis = initialObservation.flatMap(Observation::startMillis);
        if (initialStartMillis.isPresent() || newObservation.get().startMillis().isPresent()) {
            return !initialStartMillis.equals(newObservation.get().startMillis());
        }
        // Sending a request prevents an idle timeout, and makes a rebooted host reset the
        // connection.
        initialObservation.ifPresent(old -> old.connection().ask(new Request.Status()));
        return isOldConnectionClosed;
    }

    private Optional<Observation> observe() {
        return calls.connect(address, TIMEOUT).flatMap(RestartWatch::queryStartTime);
    }

    private static Optional<Observation> queryStartTime(Connection connection) {
        Request request = new Request.DescribeNode();
        if (!connection.conversation().understands(request)) {
            return Optional.of(new Observation(connection, Optional.empty()));
        }
        Optional<Long> startMillis =
                connection
                        .ask(request)
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((answer, failure) -> Optional.ofNullable(answer))
                        .join()
                        .filter(Response.NodeInfo.class::isInstance)
                        .map(answer -> ((Response.NodeInfo) answer).startedEpochMillis());
        if (startMillis.isEmpty()) {
            connection.close();
            return Optional.empty();
        }
        return Optional.of(new Observation(connection, startMillis));
    }
}
