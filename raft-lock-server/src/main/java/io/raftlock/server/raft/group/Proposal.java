package io.raftlock.server.raft.group;

import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Consumer;

/**
 * A command that was proposed and has no {@link Verdict} yet.
 *
 * @param term the only term in which the command may be appended
 */
@SuppressWarnings(
        "ArrayRecordComponent") // Proposals are never compared, and the bytes never change.
record Proposal(long term, Command command, byte[] bytes, Consumer<Verdict> onVerdict) {
    private static final Logger LOG = LoggerFactory.getLogger(Proposal.class);

    /** Encodes the command, on the thread that proposes it. */
    Proposal(long term, Command command, Consumer<Verdict> onVerdict) {
        this(term, command, EntryCodec.encode(command), onVerdict);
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
