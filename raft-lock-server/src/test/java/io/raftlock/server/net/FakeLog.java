package io.raftlock.server.net;

import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A log of one node that applies a command when it is proposed, unless a test makes it delay or
 * refuse commands.
 */
final class FakeLog implements ReplicatedLog {
    int formatOfAll = 0;
    boolean isCaughtUp = true;

    /** Whether {@link #delay} also holds back the results of confirmations. */
    boolean delaysConfirmations;

    private final LockStateMachine machine;
    private Leadership leadership = new Leadership("LEADER", 1, true, "n1");
    private Consumer<Applied> applied = ignored -> {};
    private Verdict insteadOfApplying;
    private final List<Runnable> offered = new ArrayList<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private boolean isDelaying;
    private boolean deposed;
    private long index;
    private long clockMillis;

    FakeLog() {
        this(Snapshot.EMPTY);
    }

    /** Makes the log of a cluster that continues from the snapshot. */
    FakeLog(Snapshot from) {
        machine = new LockStateMachine(from);
        index = from.appliedIndex();
    }

    void onApplied(Consumer<Applied> listener) {
        applied = listener;
    }

    void setLeadership(Leadership now) {
        leadership = now;
    }

    /** Later proposals get this verdict and are not applied; null to apply again. */
    void answerWith(Verdict verdict) {
        insteadOfApplying = verdict;
    }

    /** Advances the cluster clock, and ends the holds that are overdue then. */
    void pass(long millis) {
        clockMillis += millis;
        machine.overdueHolds(clockMillis, 100).forEach(this::apply);
    }

    void apply(Request.Numbered request) {
        apply(Command.of(request));
    }

    void apply(Command command) {
        propose(command, verdict -> {});
    }

    /** Later proposals are applied when {@link #applyDelayed} is called. */
    void delay() {
        isDelaying = true;
    }

    void applyDelayed() {
        isDelaying = false;
        delayed.forEach(Runnable::run);
        delayed.clear();
    }

    @Override
    public void propose(Command command, Consumer<Verdict> verdict) {
        if (isDelaying) {
            delayed.add(() -> propose(command, verdict));
            return;
        }
        if (insteadOfApplying != null) {
            verdict.accept(insteadOfApplying);
            return;
        }
        Applied effect = machine.apply(++index, new Entry(clockMillis, List.of(command)));
        verdict.accept(new Verdict.Done(effect.outcomes().get(0)));
        applied.accept(effect);
    }

    @Override
    public void offer(Command command, Consumer<Verdict> verdict) {
        offered.add(() -> propose(command, verdict));
    }

    @Override
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    @Override
    public void appendOffered() {
        List<Runnable> now = List.copyOf(offered);
        offered.clear();
        now.forEach(Runnable::run);
    }

    @Override
    public void propose(long term, Command command, Consumer<Verdict> verdict) {
        propose(command, verdict);
    }

    /** Another node leads from now on, and this one does not know it yet. */
    void depose() {
        deposed = true;
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> confirmed) {
        boolean leads = leadership.leading() && !deposed;
        if (isDelaying && delaysConfirmations) {
            delayed.add(() -> confirmed.accept(leads));
        } else {
            confirmed.accept(leads);
        }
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
        return formatOfAll;
    }

    @Override
    public List<String> memberAddresses() {
        return List.of("127.0.0.1:7101");
    }

    @Override
    public <T> T read(Function<LockStateMachine, T> reader) {
        return reader.apply(machine);
    }
}
