package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.server.lock.Claim;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Waiters get a lock in the order of the log, but for {@link SetPasses}, and no client waits for a
 * free lock.
 */
final class QueueCheck extends Check {
    QueueCheck() {
        super(
                13,
                "fair order",
                "grants follow the order of the queue, and a free lock has no waiters",
                "waits");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<String, List<LoggedHold>> holds = evidence.ledger().holds();
        Deferrals deferrals = evidence.ledger().deferrals();
        Set<Claim> passes = SetPasses.of(evidence.ledger());
        evidence.ledger()
                .waits()
                .forEach(
                        (lock, waits) -> {
                            findings.examined(waits.size());
                            List<LoggedHold> ofLock = holds.getOrDefault(lock, List.of());
                            if (evidence.ledger().isShared(lock)) {
                                new SharedQueue(evidence.ledger().sharing(), deferrals, findings)
                                        .check(lock, ofLock, waits);
                            } else {
                                checkOrder(waits, passes, findings);
                            }
                            if (evidence.ledger().isPlain(lock)) {
                                checkWakeUps(waits, ofLock, deferrals, findings);
                            }
                        });
    }

    static void checkOrder(List<LoggedWait> inOrder, Set<Claim> passes, Findings findings) {
        LoggedWait longest = null;
        for (LoggedWait wait : inOrder) {
            if (longest != null
                    && wait.how() == EndReason.GRANTED
                    && !passes.contains(wait.claim())
                    && longest.ended() > wait.ended()) {
                report("the %s was granted before the earlier %s", wait, longest, findings);
            }
            if (longest == null || wait.ended() > longest.ended()) {
                longest = wait;
            }
        }
    }

    private static void report(String text, LoggedWait one, LoggedWait two, Findings findings) {
        findings.add(text.formatted(one, two), Violation.NO_TIME, one.call(), two.call());
    }

    /** If a hold ends and none begins by the time that a grant is due, the queue must be empty. */
    static void checkWakeUps(
            List<LoggedWait> waits,
            List<LoggedHold> holds,
            Deferrals deferrals,
            Findings findings) {
        NavigableSet<Long> granted = new TreeSet<>();
        holds.forEach(held -> granted.add(held.granted()));
        long[] enqueued = waits.stream().mapToLong(LoggedWait::enqueued).toArray();
        LoggedWait[] longest = longestUpTo(waits);
        for (LoggedHold held : holds) {
            int before = countBelow(enqueued, held.ended());
            long due = deferrals.dueAt(held.ended());
            if (held.how() != EndReason.NONE
                    && granted.subSet(held.ended(), true, due, true).isEmpty()
                    && before > 0
                    && longest[before - 1].ended() > due) {
                findings.add(
                        "the %s ended at %d, and the lock stayed free despite the %s"
                                .formatted(held, held.ended(), longest[before - 1]),
                        Violation.NO_TIME,
                        held.call(),
                        longest[before - 1].call());
            }
        }
    }

    private static LoggedWait[] longestUpTo(List<LoggedWait> waits) {
        LoggedWait[] longest = waits.toArray(LoggedWait[]::new);
        for (int i = 1; i < longest.length; i++) {
            if (longest[i - 1].ended() > longest[i].ended()) {
                longest[i] = longest[i - 1];
            }
        }
        return longest;
    }

    private static int countBelow(long[] sorted, long value) {
        int found = Arrays.binarySearch(sorted, value);
        return found >= 0 ? found : -found - 1;
    }
}
