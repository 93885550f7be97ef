package io.raftlock.server.raft.group;

import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Consumer;

/** A command that was proposed and has no {@link Verdict} yet. */
final class Proposal {
    private static final Logger LOG = LoggerFactory.getLogger(Proposal.class);

    private final long term;
    private final Command command;
    private final byte[] bytes;
    private final Consumer<Verdict> onVerdict;

    /**
     * Encodes the command, on the thread that proposes it.
     *
     * @param term the only term in which the command may be appended
     */
    Proposal(long term, Command command, Consumer<Verdict> onVerdict) {
        this.term = term;
        this.command = command;
        this.onVerdict = onVerdict;
        bytes = EntryCodec.encode(command);
    }

    long term() {
        return term;
    }

    Command command() {
        return command;
    }

    byte[] bytes() {
        return bytes;
    }

    Consumer<Verdict> onVerdict() {
        return onVerdict;
    }

    void settle(Verdict verdict) {
        settle(onVerdict, verdict);
    }

    /**
     * Delivers the verdict. An exception from the callback is only logged, so that it cannot affect
     * the entry's other commands.
     */
    static void settle(Consumer<Verdict> onVerdict, Verdict verdict) {
        try {
            onVerdict.accept(verdict);
        } catch (RuntimeException failure) {
            LOG.error("A proposal's result callback failed", failure);
        }
    }
}
