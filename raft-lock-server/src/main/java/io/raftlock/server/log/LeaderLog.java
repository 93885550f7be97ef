package io.raftlock.server.log;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;

import java.util.function.Consumer;
import java.util.function.Function;

/** What a leader needs of the log. For use by any thread; nothing here blocks. */
public interface LeaderLog {

    /**
     * Proposes a command, to be appended in that term or not at all. Returns at once. The verdict
     * is given exactly once, on the apply thread or a thread of the engine, which must not be
     * blocked.
     */
    void propose(long term, Command command, Consumer<Verdict> verdict);

    /**
     * Has a majority confirm that this node still leads, by messages sent after this call. Returns
     * at once; the answer comes exactly once, within seconds, on a thread of the engine. True means
     * that no other node had led in a later term at the time of the call, and that everything
     * committed by then has been applied here.
     */
    void confirmLeadership(Consumer<Boolean> confirmed);

    /**
     * Returns the newest format of entries and snapshots that all members can read, or 0 until all
     * have told theirs.
     */
    int formatOfAll();

    /** Returns the same, but no more than the format at which any member holds the cluster. */
    default int unheldFormatOfAll() {
        return formatOfAll();
    }

    /** Reads the state between two entries. No entry is applied meanwhile, so keep it short. */
    <T> T read(Function<LockStateMachine, T> reader);
}
