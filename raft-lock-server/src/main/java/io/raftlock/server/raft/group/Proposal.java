package io.raftlock.server.raft.group;

import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Consumer;

/** A command that was proposed and has no verdict yet. */
final class Proposal {
    private static final Logger LOG = LoggerFactory.getLogger(Proposal.class);

    private final long term;
    private final Command command;
    private final byte[] bytes;
    private final Consumer<Verdict> verdict;

    /**
     * Encodes the command, on the thread that proposes it.
     *
     * @param term the only term in which the command may be appended
     */
    Proposal(long term, Command command, Consumer<Verdict> verdict) {
        this.term = term;
        this.command = command;
        this.verdict = verdict;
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

    Consumer<Verdict> verdict() {
        return verdict;
    }

    void settle(Verdict given) {
        settle(verdict, given);
    }

    /**
     * Delivers the verdict. An exception from the callback is only logged, so that it cannot affect
     * the entry's other commands.
     */
    static void settle(Consumer<Verdict> verdict, Verdict given) {
        try {
            verdict.accept(given);
        } catch (RuntimeException failure) {
            LOG.error("A proposal's result callback failed", failure);
        }
    }
}
