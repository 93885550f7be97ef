package io.raftlock.server.log;

import io.raftlock.server.lock.Command;

import java.util.List;
import java.util.function.Consumer;

/** The log and its state, as the rest of the node sees them. For use by any thread. */
public interface ReplicatedLog extends LeaderLog {

    /** Like {@link #propose(long, Command, Consumer)}, in the term in which this node leads now. */
    void propose(Command command, Consumer<Verdict> verdict);

    /**
     * Like {@link #propose(Command, Consumer)}, but the command may wait for {@link
     * #appendOffered}, so that commands that arrive together are appended in one entry.
     */
    void offer(Command command, Consumer<Verdict> verdict);

    /** To be called after calls of {@link #offer}, when no further command is at hand. */
    void appendOffered();

    /**
     * Whether this node leads and accepts proposals. May be out of date; cheap enough for each
     * request.
     */
    boolean isLeading();

    /** Returns what this node knows of the leader. May be out of date. */
    Leadership leadership();

    /** Returns the Raft term, which also rises with elections that nobody wins. */
    default long currentTerm() {
        return leadership().term();
    }

    /**
     * Returns the raft addresses of the members in the log, as {@code host:port}, in order; none
     * before the start. May wait for a write of the engine.
     */
    List<String> memberAddresses();
}
