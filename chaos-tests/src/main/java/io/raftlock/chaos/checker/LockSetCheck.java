package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.server.lock.Claim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A claim for several locks is granted when it is the first in the queue of each and all are free,
 * neither earlier nor later. The exceptions are {@link SetPasses} and {@link Deferrals}. Checked
 * position by position.
 */
final class LockSetCheck extends Check {
    LockSetCheck() {
        super(
                19,
                "lock sets",
                "a set is granted as a whole, as soon as its locks are free and nobody is ahead",
                "holds and waits");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Ledger ledger = evidence.ledger();
        check(
                inSets(ledger.holds(), ledger),
                inSets(ledger.waits(), ledger),
                SetPasses.of(ledger),
                ledger.deferrals(),
                findings);
    }

    /** Returns what concerns locks that are acquired together with others. */
    private static <T> List<T> inSets(Map<String, List<T>> byLock, Ledger ledger) {
        return byLock.entrySet().stream()
                .filter(each -> ledger.isInSets(each.getKey()))
                .map(Map.Entry::getValue)
                .flatMap(Collection::stream)
                .distinct()
                .toList();
    }

    /** What begins and ends at one position. */
    private record Step(
            List<LoggedHold> granted,
            List<LoggedHold> ended,
            List<LoggedWait> enqueued,
            List<LoggedWait> left) {
        Step() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    static void check(
            List<LoggedHold> holds,
            List<LoggedWait> waits,
            Set<Claim> passes,
            Deferrals deferrals,
            Findings findings) {
        findings.examined(holds.size() + waits.size());
        TreeMap<Long, Step> steps = new TreeMap<>();
        for (LoggedHold hold : holds) {
            step(steps, hold.granted()).granted.add(hold);
            step(steps, hold.ended()).ended.add(hold);
        }
        for (LoggedWait wait : waits) {
            step(steps, wait.enqueued()).enqueued.add(wait);
            step(steps, wait.ended()).left.add(wait);
        }
        deferrals.ends().forEach(position -> step(steps, position));
        steps.remove(LoggedHold.NOT_ENDED);
        List<LoggedHold> held = new ArrayList<>();
        List<LoggedWait> waiting = new ArrayList<>();
        for (Map.Entry<Long, Step> each : steps.entrySet()) {
            long position = each.getKey();
            Step step = each.getValue();
            held.removeAll(step.ended);
            waiting.removeAll(step.left);
            for (LoggedHold next : step.granted) {
                // Who waited is behind those that began to wait before: invariant 13.
                boolean waited = step.left.stream().anyMatch(w -> w.claim().equals(next.claim()));
                boolean staysTaken =
                        next.isReservation()
                                || step.ended.stream().anyMatch(LockSetCheck::isTakenUp);
                if (!waited && !staysTaken && !passes.contains(next.claim())) {
                    checkOvertaking(next, waiting, findings);
                }
                held.add(next);
            }
            // A claim can be queued, and pass a set, by the same command.
            step.enqueued.stream().filter(wait -> wait.ended() > position).forEach(waiting::add);
            if (deferrals.dueAt(position) == position) {
                checkAllHaveToWait(held, waiting, findings);
            }
        }
    }

    private static Step step(Map<Long, Step> steps, long position) {
        return steps.computeIfAbsent(position, any -> new Step());
    }

    private static boolean isTakenUp(LoggedHold hold) {
        return hold.how() == EndReason.TAKEN_UP;
    }

    private static boolean overlap(Claim one, Claim other) {
        return !Collections.disjoint(one.lock().names(), other.lock().names());
    }

    private static void checkOvertaking(
            LoggedHold next, List<LoggedWait> waiting, Findings findings) {
        for (LoggedWait wait : waiting) {
            if (overlap(wait.claim(), next.claim())) {
                findings.add(
                        "the %s was granted before the earlier %s".formatted(next, wait),
                        Violation.NO_TIME,
                        next.call(),
                        wait.call());
            }
        }
    }

    private static void checkAllHaveToWait(
            List<LoggedHold> held, List<LoggedWait> waiting, Findings findings) {
        for (int i = 0; i < waiting.size(); i++) {
            LoggedWait wait = waiting.get(i);
            boolean hasToWait =
                    held.stream().anyMatch(hold -> overlap(hold.claim(), wait.claim()))
                            || waiting.subList(0, i).stream()
                                    .anyMatch(ahead -> overlap(ahead.claim(), wait.claim()));
            if (!hasToWait) {
                findings.add(
                        "the %s goes on, although all its locks are free".formatted(wait),
                        Violation.NO_TIME,
                        wait.call());
            }
        }
    }
}
