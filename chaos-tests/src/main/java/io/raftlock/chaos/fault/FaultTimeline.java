package io.raftlock.chaos.fault;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Begins and ends the faults of a schedule in time, and reports them. Owned by the driver's thread,
 * which passes the current time. Events have their actual times.
 */
public final class FaultTimeline {
    /** Kind of the events that report that a fault could not begin or end. */
    public static final String TOOL_FAILED = "fault-failed";

    /** Kind of the events that give a step's number and the pause before it, in milliseconds. */
    public static final String PAUSED = "schedule-paused";

    /** How long a step waits for a leader or for another disk fault before it is skipped. */
    private static final long MOST_WAIT_NANOS = 3_000_000_000L;

    /** How long a fault without an effect may continue after its planned end. */
    private static final long MOST_LATE_NANOS = 30_000_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Injector injector;
    private final Supplier<Standing> standing;
    private final Consumer<Event> events;
    private final Deque<Planned> planned = new ArrayDeque<>();
    private final List<Running> running = new ArrayList<>();

    private long lastTickNanos;
    private long maxPauseNanos;
    private BooleanSupplier isMajorityUp = () -> true;
    private BooleanSupplier hasBacklog = () -> false;

    /**
     * The total time for which the schedule has paused. All remaining steps are this much later.
     */
    private long pausedNanos;

    private long reportedPauseNanos;

    /**
     * The state of the cluster.
     *
     * @param term term of the leader, or 0 without one
     */
    public record Standing(ClusterView view, long term) {
        /** Describes the leader for people. */
        public String leader() {
            return view.leader().map(node -> node + " leads term " + term).orElse("no leader");
        }
    }

    private record Planned(int number, Step step, long atNanos) {
        boolean endsBefore(Planned other) {
            return other.atNanos - atNanos >= step.holdMillis() * NANOS_PER_MILLI;
        }
    }

    private record Running(Planned planned, Targets targets, ActiveFault active, long untilNanos) {
        boolean isOver(long nowNanos) {
            long lateNanos = nowNanos - untilNanos;
            return (lateNanos >= MOST_LATE_NANOS && active.mayBeAbandoned())
                    || (lateNanos >= 0 && active.isDone());
        }
    }

    /**
     * @param fromNanos start of the schedule
     * @param events receives the beginning and end of each fault
     */
    public FaultTimeline(
            Schedule schedule,
            long fromNanos,
            Injector injector,
            Supplier<Standing> standing,
            Consumer<Event> events) {
        this.injector = injector;
        this.standing = standing;
        this.events = events;
        lastTickNanos = fromNanos;
        long at = fromNanos;
        for (Step step : schedule.steps()) {
            at += step.afterMillis() * NANOS_PER_MILLI;
            planned.add(new Planned(planned.size(), step, at));
        }
    }

    /**
     * Lets the schedule pause once all faults are past their planned end: while there is no leader
     * and a majority of the nodes has yet to start, and while clients have a backlog. Where nodes
     * restart slowly, the next steps would otherwise find no target, or extend the outage.
     *
     * @param maxTotal the limit for all pauses together
     * @param hasBacklog whether a call has been waiting for a long time
     */
    public void allowPauses(
            Duration maxTotal, BooleanSupplier isMajorityUp, BooleanSupplier hasBacklog) {
        maxPauseNanos = maxTotal.toNanos();
        this.isMajorityUp = isMajorityUp;
        this.hasBacklog = hasBacklog;
    }

    /** Whether all faults have ended. */
    public boolean isOver() {
        return planned.isEmpty() && running.isEmpty();
    }

    /** Returns the names of the current faults. */
    public List<String> now() {
        return running.stream().map(each -> each.planned.step.kind().toString()).toList();
    }

    /** Returns the hosts that a fault affects now. */
    public Set<String> hit() {
        Set<String> hit = new TreeSet<>();
        running.forEach(each -> hit.addAll(each.targets.all()));
        return hit;
    }

    /** Begins and ends faults that are due. Must be called often. */
    public void tick(long nowNanos) {
        boolean isPaused = pausedNanos < maxPauseNanos && isRecovering();
        if (isPaused) {
            pausedNanos = Math.min(maxPauseNanos, pausedNanos + (nowNanos - lastTickNanos));
        }
        lastTickNanos = nowNanos;
        for (Iterator<Running> each = running.iterator(); each.hasNext(); ) {
            Running one = each.next();
            if (one.isOver(nowNanos)) {
                each.remove();
                end(one);
            } else {
                one.active.tick(nowNanos);
            }
        }
        while (!isPaused && !planned.isEmpty() && overdueNanos(planned.peek(), nowNanos) >= 0) {
            if (!begin(planned.peek(), nowNanos)) {
                return;
            }
            planned.remove();
        }
    }

    private boolean isRecovering() {
        return running.stream().allMatch(fault -> lastTickNanos - fault.untilNanos >= 0)
                && (isRestarting() || hasBacklog.getAsBoolean());
    }

    private boolean isRestarting() {
        return !isMajorityUp.getAsBoolean() && standing.get().view().leader().isEmpty();
    }

    private long overdueNanos(Planned step, long nowNanos) {
        return nowNanos - pausedNanos - step.atNanos;
    }

    /** Ends all current faults and skips the remaining steps. */
    public void endAll() {
        planned.clear();
        List<Running> left = List.copyOf(running);
        running.clear();
        left.forEach(this::end);
    }

    /** Begins a fault. Returns false if it must wait. */
    private boolean begin(Planned next, long nowNanos) {
        Standing now = standing.get();
        Optional<Targets> targets = now.view().of(next.step.role(), next.step.pick());
        if (targets.isEmpty() || isBehindDiskFault(next)) {
            if (overdueNanos(next, nowNanos) < MOST_WAIT_NANOS) {
                return false;
            }
            reportBeginning(next, nowNanos, "", now);
            reportEnd(next, "");
            return true;
        }
        reportBeginning(next, nowNanos, targets.get().toString(), now);
        try {
            ActiveFault active = injector.begin(next.step, targets.get());
            long until = nowNanos + next.step.holdMillis() * NANOS_PER_MILLI;
            running.add(new Running(next, targets.get(), active, until));
        } catch (RuntimeException failure) {
            failed(next, failure);
        }
        return true;
    }

    /**
     * Whether a disk fault would overlap one that should have ended. The earlier one could then not
     * restore its disk.
     */
    private boolean isBehindDiskFault(Planned next) {
        return next.step.kind().isOfDisks()
                && running.stream()
                        .map(Running::planned)
                        .anyMatch(other -> other.step.kind().isOfDisks() && other.endsBefore(next));
    }

    private void end(Running one) {
        try {
            reportEnd(one.planned, one.active.end());
        } catch (RuntimeException failure) {
            failed(one.planned, failure);
        }
    }

    private void failed(Planned step, RuntimeException failure) {
        events.accept(
                new Event.Noted(
                        System.nanoTime(),
                        TOOL_FAILED,
                        step.step.kind().toString(),
                        String.valueOf(failure.getMessage())));
        reportEnd(step, "");
    }

    private void reportBeginning(Planned step, long nowNanos, String targets, Standing now) {
        long pauseMillis = (pausedNanos - reportedPauseNanos) / NANOS_PER_MILLI;
        reportedPauseNanos = pausedNanos;
        if (pauseMillis > 0) {
            events.accept(
                    new Event.Noted(
                            nowNanos,
                            PAUSED,
                            String.valueOf(step.number),
                            String.valueOf(pauseMillis)));
        }
        events.accept(
                new Event.FaultBegan(
                        nowNanos,
                        step.number,
                        step.step.kind().toString(),
                        targets,
                        now.view().leader().orElse(""),
                        now.term()));
    }

    private void reportEnd(Planned step, String proof) {
        events.accept(
                new Event.FaultEnded(
                        System.nanoTime(), step.number, step.step.kind().toString(), proof));
    }
}
