package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.chaos.ledger.Sharing;
import io.raftlock.server.lock.Claim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the queue of a lock that can be shared, position by position: nobody overtakes those that
 * wait, and not all of them could have the lock. An owner that holds the lock already may go first,
 * as a reader does that becomes the writer. Its waits are not compared with others. A waiter that
 * fits may wait only while grants are deferred.
 */
final class SharedQueue {
    private final Sharing sharing;
    private final Deferrals deferrals;
    private final Findings findings;
    private final List<LoggedHold> held = new ArrayList<>();
    private final List<LoggedWait> waiting = new ArrayList<>();
    private final Set<LoggedWait> upgrades = new HashSet<>();

    SharedQueue(Sharing sharing, Deferrals deferrals, Findings findings) {
        this.deferrals = deferrals;
        this.sharing = sharing;
        this.findings = findings;
    }

    /** What happens at one position. */
    private record Step(List<LoggedHold> granted, List<LoggedWait> enqueued) {
        Step() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    void check(String lock, List<LoggedHold> holds, List<LoggedWait> waits) {
        Map<Claim, Long> asked = new HashMap<>();
        Map<Long, Step> steps = new TreeMap<>();
        for (LoggedWait wait : waits) {
            asked.put(wait.claim(), wait.enqueued());
            step(steps, wait.enqueued()).enqueued.add(wait);
            step(steps, wait.ended());
        }
        for (LoggedHold hold : holds) {
            step(steps, hold.granted()).granted.add(hold);
            step(steps, hold.ended());
        }
        sharing.changes(lock).forEach(position -> step(steps, position));
        deferrals.ends().forEach(position -> step(steps, position));
        steps.remove(LoggedHold.NOT_ENDED);
        steps.forEach((position, step) -> check(position, step, asked));
    }

    private static Step step(Map<Long, Step> steps, long position) {
        return steps.computeIfAbsent(position, any -> new Step());
    }

    private void check(long position, Step step, Map<Claim, Long> asked) {
        List<LoggedHold> before = List.copyOf(held);
        held.removeIf(hold -> hold.ended() <= position);
        waiting.removeIf(wait -> wait.ended() <= position);
        for (LoggedHold next : step.granted) {
            if (!hasOwnerOf(next.claim(), before)) {
                checkOvertaking(next, asked.getOrDefault(next.claim(), position));
            }
            held.add(next);
        }
        for (LoggedWait wait : step.enqueued) {
            if (hasOwnerOf(wait.claim(), held)) {
                upgrades.add(wait);
            }
            waiting.add(wait);
        }
        if (deferrals.dueAt(position) == position) {
            checkSomebodyHasToWait(position);
        }
    }

    private static boolean hasOwnerOf(Claim claim, List<LoggedHold> holds) {
        return holds.stream().anyMatch(hold -> Sharing.isSameOwner(hold.claim(), claim));
    }

    private void checkOvertaking(LoggedHold next, long askedAt) {
        for (LoggedWait wait : waiting) {
            if (wait.enqueued() < askedAt && !upgrades.contains(wait)) {
                findings.add(
                        "the %s was granted before the earlier %s".formatted(next, wait),
                        Violation.NO_TIME,
                        next.call(),
                        wait.call());
            }
        }
    }

    private void checkSomebodyHasToWait(long position) {
        List<Claim> holders = held.stream().map(LoggedHold::claim).toList();
        boolean allFit =
                waiting.stream()
                        .allMatch(wait -> sharing.fitsAfter(wait.claim(), holders, position));
        if (!waiting.isEmpty() && allFit) {
            LoggedWait first = waiting.get(0);
            findings.add(
                    "the %s goes on after %d, although there is room for it"
                            .formatted(first, position),
                    Violation.NO_TIME,
                    first.call());
        }
    }
}
