package io.raftlock.server.raft.group;

import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.Tuning;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Batches the commands that any thread proposes into entries, and appends them.
 *
 * <p>There is no dedicated appender thread, because waking it would delay every response. A thread
 * that proposes a command, or learns that an entry is settled (each of its commands has a {@link
 * Verdict}), appends what is due according to the {@link EntryPacing}. Only one thread appends at a
 * time; the others leave their commands to that thread and do not wait. The number of entries in
 * flight is limited, so commands accumulate while the log is busy, and are appended singly while it
 * is idle.
 *
 * <p>This class limits the number of outstanding commands so that the engine's own limits are not
 * reached, because the engine uses a thread for each entry that it refuses.
 */
final class Proposer {
    private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

    /**
     * How far the leader's own commands, such as expiries, may exceed {@link #maxOutstanding}: if
     * clients crowded them out, nothing would expire. The leader has at most 512 commands of each
     * of four kinds in flight, and a few others.
     */
    static final int RESERVED_FOR_LEADER = 2_560;

    static final int MAX_ENTRY_BYTES = 64 * 1024;

    private final EntryLog log;
    private final Predicate<Command> wouldOnlyQueue;
    private final ExecutorService refusalExecutor;

    /** The maximum number of commands awaiting a verdict; further client commands are refused. */
    private final int maxOutstanding;

    private final Queue<Proposal> waitingProposals = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final AtomicInteger entriesInFlight = new AtomicInteger();

    /** The number of settled commands that have not yet been reported to {@link #pacing}. */
    private final AtomicInteger settledCommands = new AtomicInteger();

    /** The time from proposal to settlement of the most recently settled entry. */
    private volatile long lastCommitNanos;

    private final AtomicInteger outstanding = new AtomicInteger();
    private final Set<PendingEntry> pendingEntries = ConcurrentHashMap.newKeySet();

    /**
     * The number of calls to {@link #appendOffered} that no thread has served yet. The thread that
     * raises this count to 1 appends on behalf of all callers.
     */
    private final AtomicInteger pendingAppendCalls = new AtomicInteger();

    /** The term in which this node leads, or 0. */
    private volatile long leaderTerm;

    /** Returns the time in milliseconds. Set before {@link #isStarted}. */
    private LongSupplier clusterClock = () -> 0;

    private volatile boolean isStarted;
    private volatile boolean isClosed;
    private volatile boolean hasStoppedAppending;

    /**
     * Fires when a batch that the pacing has delayed becomes due. Polling instead would delay
     * entries by up to one polling interval.
     */
    private final Alarm alarm = new Alarm(this::appendOffered, "raft-proposer");

    // Owned by whichever thread is appending.
    private final EntryPacing pacing;

    /** A proposal taken from the queue that did not fit the last batch, and starts the next. */
    private @Nullable Proposal carryOver;

    /** The term in which {@link #lastStampMillis} was assigned. */
    private long stampTerm;

    private long lastStampMillis;

    /**
     * Creates a proposer that is not yet started.
     *
     * @param wouldOnlyQueue returns whether a command would only join a lock's queue if it were
     *     applied now
     * @param refusalExecutor delivers the verdicts of commands that were not appended
     */
    Proposer(
            EntryLog log,
            Predicate<Command> wouldOnlyQueue,
            ExecutorService refusalExecutor,
            Tuning tuning) {
        this.log = log;
        this.wouldOnlyQueue = wouldOnlyQueue;
        this.refusalExecutor = refusalExecutor;
        maxOutstanding = tuning.outstandingCommands();
        pacing = new EntryPacing(tuning.entriesInFlight());
    }

    /**
     * Starts appending proposed commands to the log.
     *
     * @param clock the cluster clock, read once for each entry, by one thread at a time
     */
    void start(LongSupplier clock) {
        clusterClock = clock;
        isStarted = true;
        alarm.start();
        appendOffered();
    }

    // -- any thread

    long leaderTerm() {
        return leaderTerm;
    }

    int outstanding() {
        return outstanding.get();
    }

    /** Proposes a client's command. */
    void propose(Command command, Consumer<Verdict> onVerdict) {
        offer(command, onVerdict);
        appendOffered();
    }

    /** Proposes a command that the leader of {@code term} has decided on. */
    void propose(long term, Command command, Consumer<Verdict> onVerdict) {
        offer(term, command, onVerdict, maxOutstanding + RESERVED_FOR_LEADER);
        appendOffered();
    }

    /** Accepts a client's command, which the next call of {@link #appendOffered} appends. */
    void offer(Command command, Consumer<Verdict> onVerdict) {
        offer(leaderTerm, command, onVerdict, maxOutstanding);
    }

    private void offer(long term, Command command, Consumer<Verdict> onVerdict, int bound) {
        if (term <= 0 || isClosed) {
            refuse(onVerdict, new Verdict.NotLeader());
            return;
        }
        Proposal proposal = new Proposal(term, command, onVerdict);
        if (outstanding.incrementAndGet() > bound) {
            outstanding.decrementAndGet();
            refuse(onVerdict, new Verdict.Busy());
            return;
        }
        // Increment first, so that the count is never below the queue's length and no command is
        // overlooked.
        waitingCount.incrementAndGet();
        waitingProposals.add(proposal);
    }

    private void refuse(Consumer<Verdict> onVerdict, Verdict reason) {
        try {
            refusalExecutor.execute(() -> Proposal.settle(onVerdict, reason));
        } catch (RejectedExecutionException stopped) {
            Proposal.settle(onVerdict, reason);
        }
    }

    // -- apply thread

    void leaderStarted(long term) {
        leaderTerm = term;
        // A safety net: the engine should report every entry that it drops, but an unreported entry
        // would stay in flight forever. No entry of an earlier term can be applied from now on, so
        // any that remain can be settled.
        settleAsUnknown(term, "a later term has begun");
    }

    void leaderStopped() {
        leaderTerm = 0;
    }

    // -- the thread that stops the node

    /** Refuses new commands from now on; those already accepted continue. */
    void close() {
        isClosed = true;
    }

    /**
     * Waits until all accepted commands have their verdicts; returns false if the deadline passes
     * first.
     */
    boolean drain(BooleanSupplier deadlinePassed) {
        return Polling.until(() -> outstanding.get() == 0, deadlinePassed);
    }

    /** Appends nothing from now on, and refuses the commands that still wait. */
    void stopAppending() {
        close();
        hasStoppedAppending = true;
        alarm.stop();
        appendOffered();
    }

    /** Settles the entries that are left once the log is closed, as nothing else will. */
    void abandon() {
        settleAsUnknown(Long.MAX_VALUE, "the node stopped");
    }

    private void settleAsUnknown(long beforeTerm, String reason) {
        for (PendingEntry pending : pendingEntries) {
            if (pending.term() < beforeTerm) {
                pending.settle(new Verdict.Unknown(reason));
            }
        }
    }

    // -- the thread that appends

    /**
     * Appends the batches that are due, or leaves them to a thread that is already appending. May
     * be called from any thread.
     */
    void appendOffered() {
        if (pendingAppendCalls.getAndIncrement() > 0) {
            return;
        }
        int claimedCalls = 1;
        try {
            while (claimedCalls > 0) {
                appendDue();
                claimedCalls = pendingAppendCalls.addAndGet(-claimedCalls);
            }
        } catch (Throwable failure) {
            // Reset the count, or no thread would ever append again. The alarm takes over the work
            // that other callers left to this thread.
            pendingAppendCalls.set(0);
            alarm.set(System.nanoTime());
            throw failure;
        }
    }

    private void appendDue() {
        int settledCount = settledCommands.getAndSet(0);
        if (settledCount > 0) {
            pacing.commitTook(lastCommitNanos);
            pacing.settled(settledCount, waitingCount.get(), System.nanoTime());
        }
        while (isDue()) {
            Proposal first = take();
            if (first == null) {
                return;
            }
            append(batchFrom(first));
        }
        if (hasStoppedAppending) {
            for (Proposal leftover = take(); leftover != null; leftover = take()) {
                settleUnappended(leftover);
            }
        }
    }

    private boolean isDue() {
        int count = waitingCount.get();
        if (!isStarted || hasStoppedAppending || count == 0) {
            return false;
        }
        int inFlightCount = entriesInFlight.get();
        long now = System.nanoTime();
        if (pacing.isDue(count, inFlightCount, now, this::hasUrgentCommand)) {
            return true;
        }
        pacing.deadlineNanos(count, inFlightCount).ifPresent(alarm::set);
        return false;
    }

    private boolean hasUrgentCommand() {
        Proposal firstProposal = carryOver;
        return (firstProposal != null && !wouldOnlyQueue.test(firstProposal.command()))
                || waitingProposals.stream().anyMatch(each -> !wouldOnlyQueue.test(each.command()));
    }

    private @Nullable Proposal take() {
        Proposal firstProposal = carryOver;
        carryOver = null;
        return firstProposal != null ? firstProposal : waitingProposals.poll();
    }

    private void settleUnappended(Proposal proposal) {
        outstanding.decrementAndGet();
        refuse(proposal.onVerdict(), new Verdict.NotLeader());
    }

    /** Takes as many waiting commands as fit into one entry and have the same term. */
    private List<Proposal> batchFrom(Proposal first) {
        List<Proposal> batch = new ArrayList<>();
        int bytes = 0;
        Proposal next = first;
        while (next != null
                && next.term() == first.term()
                && batch.size() < LogPosition.MAX_BATCH
                && (batch.isEmpty() || bytes + next.bytes().length <= MAX_ENTRY_BYTES)) {
            batch.add(next);
            bytes += next.bytes().length;
            next = waitingProposals.poll();
        }
        carryOver = next;
        waitingCount.addAndGet(-batch.size());
        return batch;
    }

    private void append(List<Proposal> batch) {
        long term = batch.get(0).term();
        Entry entry =
                new Entry(nextTimestamp(term), batch.stream().map(Proposal::command).toList());
        PendingEntry pending =
                new PendingEntry(term, entry, batch, refusalExecutor, this::onSettled);
        pendingEntries.add(pending);
        pacing.appended(pending.proposedNanos());
        entriesInFlight.incrementAndGet();
        try {
            byte[] bytes =
                    EntryCodec.join(
                            EntryCodec.format(entry),
                            entry.stampMillis(),
                            batch.stream().map(Proposal::bytes).toList());
            log.append(term, bytes, pending);
        } catch (RejectedExecutionException busy) {
            pending.settle(new Verdict.Busy());
        } catch (RuntimeException failure) {
            LOG.warn("An entry was not appended", failure);
            pending.settle(new Verdict.Unknown(String.valueOf(failure.getMessage())));
        }
    }

    /** Returns the time of the cluster clock, which never goes back within a term. */
    private long nextTimestamp(long term) {
        if (term != stampTerm) {
            stampTerm = term;
            lastStampMillis = 0;
        }
        try {
            lastStampMillis = Math.max(lastStampMillis, clusterClock.getAsLong());
        } catch (RuntimeException failure) {
            // A stopped clock only delays expiries, whereas a failed proposer would stop the
            // service.
            LOG.error("The cluster clock cannot be read", failure);
        }
        return lastStampMillis;
    }

    private void onSettled(PendingEntry pending) {
        pendingEntries.remove(pending);
        outstanding.addAndGet(-pending.size());
        lastCommitNanos = System.nanoTime() - pending.proposedNanos();
        settledCommands.addAndGet(pending.size());
        entriesInFlight.decrementAndGet();
        appendOffered();
    }
}
