package io.raftlock.server.session;

import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import java.util.function.Consumer;

/** Proposes a leader's own commands, to be appended in its term or not at all. */
@FunctionalInterface
interface Proposals {
    /**
     * Proposes the command. The callback receives the result once, on the tick thread, unless the
     * term ends first.
     */
    void propose(Command command, Consumer<Verdict> callback);
}
