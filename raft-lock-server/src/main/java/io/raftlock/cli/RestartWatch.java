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
     * The initial contact, or empty if the node was down. The contact's connection is closed
     * together with {@link #calls}.
     */
    private final Optional<Contact> initialContact;

    /** An open connection, and the node's start time unless the node is too old to report it. */
    private record Contact(Connection connection, Optional<Long> started) {}

    RestartWatch(NodeCalls calls, Answer node) {
        this.calls = calls;
        address = node.endpoint().address();
        initialContact = contact();
        if (initialContact.isEmpty() && node instanceof Answer.Up) {
            throw new CommandException(
                    ExitCode.NOT_REDUNDANT,
                    node.label() + " has stopped answering: see its log, and try again");
        }
    }

    boolean hasRestarted() {
        // Read this first: only a response after the old connection closed proves a new process.
        boolean isOldConnectionClosed =
                initialContact.filter(old -> old.connection().isOpen()).isEmpty();
        Optional<Contact> newContact = contact();
        if (newContact.isEmpty()) {
            return false;
        }
        newContact.get().connection().close();
        Optional<Long> initialStartMillis = initialContact.flatMap(Contact::started);
        if (initialStartMillis.isPresent() || newContact.get().started().isPresent()) {
            return !initialStartMillis.equals(newContact.get().started());
        }
        // The ping keeps the connection from idling out, and makes a rebooted host reset it.
        initialContact.ifPresent(old -> old.connection().ask(new Request.Status()));
        return isOldConnectionClosed;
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
