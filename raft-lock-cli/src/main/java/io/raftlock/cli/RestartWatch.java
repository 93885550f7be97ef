package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.Optional;

/**
 * Detects a node's restart by a change in its start time, so it does not have to observe the node
 * while it is down. Owned by one thread.
 */
final class RestartWatch {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeCalls calls;
    private final HostPort address;

    /** The start time at construction, or empty if the node was down. */
    private final Optional<Long> initialStartMillis;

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
        initialStartMillis = startMillis();
        if (initialStartMillis.isEmpty() && node instanceof NodeAnswer.Up) {
            throw new CommandException(
                    ExitCode.NOT_REDUNDANT,
                    node.label() + " has stopped answering: see its log, and try again");
        }
    }

    boolean hasRestarted() {
        Optional<Long> current = startMillis();
        return current.isPresent() && !current.equals(initialStartMillis);
    }

    private Optional<Long> startMillis() {
        Response response =
                calls.query(address, new Request.DescribeNode(), TIMEOUT)
                        .handle((answer, failure) -> answer)
                        .join();
        return response instanceof Response.NodeInfo info
                ? Optional.of(info.startedEpochMillis())
                : Optional.empty();
    }
}
