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
 * Detects a node's restart by a change in its start time. A node too old to report its start time
 * has restarted if an earlier connection has closed and it responds on a new one. Neither method
 * has to observe the node while it is down. Owned by one thread.
 */
final class RestartWatch {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeCalls calls;
    private final HostPort address;

    /**
     * The initial contact, or empty if the node was down. Closing {@link #calls} closes its
     * connection.
     */
    private final Optional<Contact> first;

    /** An open connection, and the node's start time unless the node is too old to report it. */
    private record Contact(Connection connection, Optional<Long> started) {}

    RestartWatch(NodeCalls calls, Answer node) {
        this.calls = calls;
        address = node.endpoint().address();
        first = contact();
        if (first.isEmpty() && node instanceof Answer.Up) {
            throw new CommandException(
                    ExitCode.NOT_REDUNDANT,
                    node.label() + " has stopped answering: see its log, and try again");
        }
    }

    boolean hasRestarted() {
        // Read this first: only a response after the old connection closed proves a new process.
        boolean hasEnded = first.filter(old -> old.connection().isOpen()).isEmpty();
        Optional<Contact> now = contact();
        if (now.isEmpty()) {
            return false;
        }
        now.get().connection().close();
        Optional<Long> before = first.flatMap(Contact::started);
        if (before.isPresent() || now.get().started().isPresent()) {
            return !before.equals(now.get().started());
        }
        // The ping keeps the connection from idling out, and makes a rebooted host reset it.
        first.ifPresent(old -> old.connection().ask(new Request.Status()));
        return hasEnded;
    }

    private Optional<Contact> contact() {
        return calls.connect(address, TIMEOUT).flatMap(RestartWatch::describe);
    }

    private static Optional<Contact> describe(Connection connection) {
        Request request = new Request.DescribeNode();
        if (!connection.conversation().understands(request)) {
            return Optional.of(new Contact(connection, Optional.empty()));
        }
        Optional<Long> started =
                connection
                        .ask(request)
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((answer, failure) -> Optional.ofNullable(answer))
                        .join()
                        .filter(Response.NodeInfo.class::isInstance)
                        .map(answer -> ((Response.NodeInfo) answer).startedEpochMillis());
        if (started.isEmpty()) {
            connection.close();
            return Optional.empty();
        }
        return Optional.of(new Contact(connection, started));
    }
}
