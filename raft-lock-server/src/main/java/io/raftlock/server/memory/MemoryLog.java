package io.raftlock.server.memory;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The in-memory log of a single-member cluster. It applies each entry to the state machine and then
 * discards the entry. Owned by one thread, to which other threads post their proposals. Any thread
 * may read the state.
 */
public final class MemoryLog implements ReplicatedLog {
    static final String MEMBER = "memory";

    private record Proposal(long term, Command command, Consumer<Verdict> verdict, long dueNanos) {}

    private final Executor executor;
    private final LongSupplier nanoClock;
    private final String address;
    private final LongUnaryOperator nextIndex;
    private final Queue<Proposal> pendingProposals = new ArrayDeque<>();

    /** Guarded by its own monitor. */
    private final LockStateMachine state = new LockStateMachine(Snapshot.empty(Formats.NEWEST));

    private volatile Leadership leadership = new Leadership("FOLLOWER", 0, false, "");
    private LogListener listener = new LogListener() {};
    private LongSupplier clusterClock = () -> 0;
    private Duration delay = Duration.ZERO;
    private boolean shouldLoseNextAnswer;

    /**
     * Creates a log with consecutive indexes.
     *
     * @param executor runs tasks in order, on the thread that owns this log
     * @param address the address of the only member
     */
    public MemoryLog(Executor executor, LongSupplier nanoClock, String address) {
        this(executor, nanoClock, address, last -> last + 1);
    }

    /**
     * Creates a log with custom indexes.
     *
     * @param nextIndex maps the index of the last entry to that of the next
     */
    MemoryLog(
            Executor executor,
            LongSupplier nanoClock,
            String address,
            LongUnaryOperator nextIndex) {
        this.nextIndex = nextIndex;
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.address = address;
    }

    /**
     * Sets the listener and the clock. Must be called before any other method.
     *
     * @param clusterClock the cluster clock in milliseconds
     */
    public void start(LogListener listener, LongSupplier clusterClock) {
        this.listener = listener;
        this.clusterClock = clusterClock;
    }

    // -- the log's thread

    /** Starts a new term with this member as the leader, and clears all injected faults. */
    public void lead() {
        follow();
        delay = Duration.ZERO;
        shouldLoseNextAnswer = false;
        leadership = new Leadership("LEADER", leadership.term() + 1, true, MEMBER);
        listener.leaderStarted(leadership.term(), read(LockStateMachine::snapshot));
        listener.leaderReady();
    }

    /** Steps down, leaving the cluster without a leader until {@link #lead} is called. */
    public void follow() {
        leadership = new Leadership("FOLLOWER", leadership.term(), false, "");
        listener.leaderStopped();
    }

    /**
     * Ends a session as if its client had been silent for too long. Returns whether the session was
     * open.
     */
    public boolean expire(SessionId session) {
        Optional<Long> lastCommand = read(state -> state.lastCommand(session));
        lastCommand.ifPresent(command -> apply(new Command.ExpireSession(session, command)));
        return lastCommand.isPresent();
    }

    /** Delays each subsequent client command by the given duration. */
    void delay(Duration duration) {
        delay = duration;
    }

    /** Makes the next client command take effect without the client learning its outcome. */
    void loseNextAnswer() {
        shouldLoseNextAnswer = true;
    }

    /**
     * Applies the proposals that are due. Returns the nanoseconds until the next proposal is due,
     * or {@link Long#MAX_VALUE} if there is none.
     */
    long turn(long nowNanos) {
        Proposal next = pendingProposals.peek();
        while (next != null && next.dueNanos - nowNanos <= 0) {
            pendingProposals.remove();
            applyProposal(next);
            next = pendingProposals.peek();
        }
        return next == null ? Long.MAX_VALUE : next.dueNanos - nowNanos;
    }

    private void applyProposal(Proposal proposal) {
        if (!isLeading() || proposal.term != leadership.term()) {
            proposal.verdict.accept(new Verdict.NotLeader());
            return;
        }
        Applied applied = applyToState(proposal.command);
        if (shouldLoseNextAnswer && proposal.command instanceof Command.Numbered) {
            shouldLoseNextAnswer = false;
            proposal.verdict.accept(new Verdict.Unknown("the node stopped"));
            follow();
        } else {
            proposal.verdict.accept(new Verdict.Done(applied.outcomes().get(0)));
            notifyListener(applied);
        }
    }

    /** Applies a command at once. */
    public Outcome apply(Command command) {
        Applied applied = applyToState(command);
        notifyListener(applied);
        return applied.outcomes().get(0);
    }

    private Applied applyToState(Command command) {
        Entry entry = new Entry(clusterClock.getAsLong(), List.of(command));
        synchronized (state) {
            return state.apply(nextIndex.applyAsLong(state.appliedIndex()), entry);
        }
    }

    private void notifyListener(Applied applied) {
        listener.applied(read(LockStateMachine::appliedIndex), applied);
        listener.batchEnded();
    }

    // -- any thread

    @Override
    public void propose(long term, Command command, Consumer<Verdict> verdict) {
        executor.execute(
                () -> {
                    long delayNanos = command instanceof Command.Numbered ? delay.toNanos() : 0;
                    long nowNanos = nanoClock.getAsLong();
                    pendingProposals.add(
                            new Proposal(term, command, verdict, nowNanos + delayNanos));
                    turn(nowNanos);
                });
    }

    @Override
    public void propose(Command command, Consumer<Verdict> verdict) {
        propose(leadership.term(), command, verdict);
    }

    @Override
    public void offer(Command command, Consumer<Verdict> verdict) {
        propose(command, verdict);
    }

    @Override
    public void appendOffered() {
        // Nothing to flush: offer() proposes each command at once, as a separate entry.
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> callback) {
        executor.execute(() -> callback.accept(isLeading()));
    }

    @Override
    public boolean isLeading() {
        return leadership.leading();
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public int formatOfAll() {
        return Formats.NEWEST;
    }

    @Override
    public List<String> memberAddresses() {
        return List.of(address);
    }

    @Override
    public <T> T read(Function<LockStateMachine, T> reader) {
        synchronized (state) {
            return reader.apply(state);
        }
    }
}
