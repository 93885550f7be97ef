package io.raftlock.server.lock;

import java.util.List;

/**
 * One log entry: a batch of commands that take effect one after the other.
 *
 * @param stampMillis the cluster clock when the leader made the entry
 */
public record Entry(long stampMillis, List<Command> commands) {
    public Entry {
        commands = List.copyOf(commands);
        Invariant.check(
                commands.size() <= LogPosition.MAX_BATCH,
                "an entry must not exceed the batch limit");
    }
}
