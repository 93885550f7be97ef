package io.raftlock.server.log;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;

import java.util.function.Consumer;
import java.util.function.Function;

/** The log operations that a leader needs. Thread-safe and non-blocking. */
public interface LeaderLog {

    /**
     * Proposes a command, to be appended in the given term or not at all. Returns at once. The
     * verdict is delivered exactly once, on the apply thread or a thread of the engine, which must
     * not be blocked.
     */
    void propose(long term, Command command, Consumer<Verdict> verdict);

    /**
     * Asks a majority to confirm that this node is still the leader, using messages sent after this
     * call. Returns at once; the callback runs exactly once, within seconds, on an engine thread.
     * True means that no other node had been leader in a later term at the time of the call, and
     * that everything committed by then has been applied here.
     */
    void confirmLeadership(Consumer<Boolean> callback);

    /**
     * Returns the newest format of entries and snapshots that all members can read, or 0 until all
     * have reported theirs.
     */
    int formatOfAll();

    /**
     * Like {@link #formatOfAll}, but capped at the lowest {@code hold-format} setting of any
     * member. The leader raises the format this far without a {@code finalize-upgrade}.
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
