package io.raftlock.server.session;

import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import java.util.function.Consumer;

/**
 * Proposes commands that originate from the leader itself. A command is appended to the log only in
 * that leader's term, or not at all.
 */
@FunctionalInterface
interface Proposals {
    /**
     * Proposes the command. The callback receives the result once, on the tick thread, unless the
     * term ends first.
     */
    void propose(Command command, Consumer<Verdict> callback);
}
