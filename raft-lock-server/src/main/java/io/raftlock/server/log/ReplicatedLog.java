package io.raftlock.server.log;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The log and its state, as the rest of the node sees them. Thread-safe. */
public interface ReplicatedLog extends LeaderLog {

    /** Like {@link #propose(long, Command, Consumer)}, in this node's current term as leader. */
    void propose(Command command, Consumer<Verdict> verdict);

    /**
     * Like {@link #propose(Command, Consumer)}, but the command may wait for {@link
     * #appendOffered}, so that commands that arrive together are appended in one entry.
     */
    void offer(Command command, Consumer<Verdict> verdict);

    /**
     * Appends the offered commands. Must be called after {@link #offer} once no more commands are
     * ready.
     */
    void appendOffered();

    /**
     * Whether this node is the leader and accepts proposals. May be out of date; cheap enough for
     * each request.
     */
    boolean isLeading();

    /** Returns what this node knows of the leader. May be out of date. */
    Leadership leadership();

    /**
     * Whether this node has caught up with its cluster since it started. Until then, and while it
     * loads a snapshot, its state may be empty or very old. Call this within {@link #read} for an
     * answer about the state being read.
     */
    default boolean isCaughtUp() {
        return true;
    }

    /**
     * Like {@link #read}, for a test of what a caller may do. Returns false if the state has no
     * users only because this node has not {@linkplain #isCaughtUp caught up}.
     */
    default boolean permits(Predicate<LockStateMachine> test) {
        return read(state -> (state.access().isOn() || isCaughtUp()) && test.test(state));
    }

    /** Returns the Raft term, which also rises with elections that nobody wins. */
    default long currentTerm() {
        return leadership().term();
    }

    /** Returns how long ago this node stopped taking part because its files were gone. */
    default Optional<Duration> timeSinceDataLoss() {
        return Optional.empty();
    }

    /**
     * Returns the Raft addresses ({@code host:port}) of the members that the log records, in order.
     * The list is empty before startup. May block while the engine writes.
     */
    List<String> memberAddresses();
}
