package io.raftlock.server.log;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;

import java.util.function.Consumer;
import java.util.function.Function;

/** The log operations that a leader needs. Thread-safe and non-blocking. */
public interface LeaderLog {

    /**
     * Proposes a command, to be appended in the given term or not at all. Returns at once. The
     * verdict is delivered exactly once, on the apply thread or a thread of the Raft engine, so the
     * callback must not block.
     */
    void propose(long term, Command command, Consumer<Verdict> onVerdict);

    /**
     * Asks a majority to confirm that this node is still the leader, using messages sent after this
     * call. Returns at once; the callback runs exactly once, within seconds, on an engine thread.
     * If it receives true, no later term had a leader at the time of the call, and this node has
     * applied everything committed by then.
     */
    void confirmLeadership(Consumer<Boolean> callback);

    /**
     * Returns the newest format of entries and snapshots that all members can read, or 0 until all
     * have reported theirs.
     */
    int formatOfAll();

    /**
     * Returns the newest format to which the leader may upgrade the cluster automatically. This is
     * {@link #formatOfAll}, capped at the lowest {@code hold-format} setting of any member.
     * Upgrading further requires the {@code finalize-upgrade} command.
     */
    default int unheldFormatOfAll() {
        return formatOfAll();
    }

    /**
     * Reads the state between two entries. No entry is applied meanwhile, so the reader must be
     * quick.
     */
    <T> T read(Function<LockStateMachine, T> reader);
}
