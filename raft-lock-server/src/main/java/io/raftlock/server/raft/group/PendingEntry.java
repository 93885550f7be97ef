package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;

import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.engine.ApplyStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * An entry that this node has proposed and whose outcome is not known yet. Any thread may settle
 * it, which gives every command its {@link Verdict}; later attempts to settle it are ignored.
 */
final class PendingEntry implements Closure {
    private final long term;
    private final Entry entry;
    private final List<Proposal> proposals;
    private final ExecutorService refusalExecutor;
    private final Consumer<PendingEntry> onSettled;
    private final long proposedNanos = System.nanoTime();
    private final AtomicBoolean isSettled = new AtomicBoolean();

    /**
     * Creates an unsettled entry.
     *
     * @param refusalExecutor calls {@link #run} if the engine refuses the entry
     * @param onSettled called once, after all verdicts have been delivered
     */
    PendingEntry(
            long term,
            Entry entry,
            List<Proposal> proposals,
            ExecutorService refusalExecutor,
            Consumer<PendingEntry> onSettled) {
        this.term = term;
        this.entry = entry;
        this.proposals = proposals;
        this.refusalExecutor = refusalExecutor;
        this.onSettled = onSettled;
    }

    long term() {
        return term;
    }

    Entry entry() {
        return entry;
    }

    long proposedNanos() {
        return proposedNanos;
    }

    int size() {
        return proposals.size();
    }

    /** Settles each command with its outcome. Called on the apply thread. */
    void applied(List<Outcome> outcomes) {
        if (isSettled.compareAndSet(false, true)) {
            for (int slot = 0; slot < proposals.size(); slot++) {
                proposals.get(slot).settle(new Verdict.Done(outcomes.get(slot)));
            }
            onSettled.accept(this);
        }
    }

    void settle(Verdict verdict) {
        if (isSettled.compareAndSet(false, true)) {
            proposals.forEach(proposal -> proposal.settle(verdict));
            onSettled.accept(this);
        }
    }

    @Override
    public void run(Status status) {
        settle(ApplyStatus.verdict(status));
    }

    @Override
    public @Nullable ExecutorService getExecutor() {
        return refusalExecutor;
    }
}
