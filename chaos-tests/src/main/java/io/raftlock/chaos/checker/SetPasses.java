package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedClaim;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.protocol.LockMode;
import io.raftlock.server.lock.Claim;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Finds the claims that were granted out of turn and had the right to. That takes a set at the head
 * of each queue that the claim passes, and each of these sets must wait for a hold that the claim
 * may keep from ending, directly or through others. A hold may be kept by the waits of its owner
 * and by all later requests of its session.
 */
final class SetPasses {
    private final ToLongFunction<Claim> detachedAt;
    private final Map<String, List<LoggedHold>> holding = new HashMap<>();
    private final Map<String, NavigableSet<LoggedWait>> queues = new HashMap<>();
    private final Map<Long, Map<Claim, LoggedWait>> waitsBySession = new HashMap<>();
    private final Set<Claim> passes = new HashSet<>();
    private long position;

    /** What begins and ends at one position. */
    private record Step(
            List<LoggedHold> granted,
            List<LoggedHold> ended,
            List<LoggedWait> enqueued,
            List<LoggedWait> abandoned) {
        Step() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    private SetPasses(ToLongFunction<Claim> detachedAt) {
        this.detachedAt = detachedAt;
    }

    static Set<Claim> of(Ledger ledger) {
        if (ledger.waits().keySet().stream().noneMatch(ledger::isInSets)) {
            return Set.of();
        }
        return of(all(ledger.holds()), all(ledger.waits()), ledger::detachedAt, ledger.format6At());
    }

    private static <T> List<T> all(Map<String, List<T>> byLock) {
        return byLock.values().stream().flatMap(Collection::stream).distinct().toList();
    }

    /**
     * Returns the claims that had the right to pass.
     *
     * @param detachedAt the position from which a claim's hold has no session
     * @param allowedFrom the position before which nobody may pass
     */
    static Set<Claim> of(
            List<LoggedHold> holds,
            List<LoggedWait> waits,
            ToLongFunction<Claim> detachedAt,
            long allowedFrom) {
        Map<Long, Step> steps = new TreeMap<>();
        for (LoggedHold hold : holds) {
            step(steps, hold.granted()).granted.add(hold);
            step(steps, hold.ended()).ended.add(hold);
        }
        for (LoggedWait wait : waits) {
            step(steps, wait.enqueued()).enqueued.add(wait);
            if (wait.how() != EndReason.GRANTED) {
                step(steps, wait.ended()).abandoned.add(wait);
            }
        }
        SetPasses search = new SetPasses(detachedAt);
        steps.forEach((at, step) -> search.apply(at, step, at >= allowedFrom));
        return search.passes;
    }

    private static Step step(Map<Long, Step> steps, long position) {
        return steps.computeIfAbsent(position, any -> new Step());
    }

    private void apply(long at, Step step, boolean mayPass) {
        position = at;
        step.ended.forEach(this::release);
        step.enqueued.forEach(this::enqueue);
        step.abandoned.forEach(this::dequeue);
        List<LoggedHold> outOfTurn = new ArrayList<>();
        for (LoggedHold next : step.granted) {
            if (next.isShared() || next.isReservation() || ahead(next).isEmpty()) {
                grant(next);
            } else {
                outOfTurn.add(next);
            }
        }
        if (!mayPass || !passInSomeOrder(outOfTurn)) {
            outOfTurn.forEach(this::grant);
        }
    }

    /** Grants all if they may pass one after another. A position does not show their order. */
    private boolean passInSomeOrder(List<LoggedHold> holds) {
        for (LoggedHold next : holds) {
            if (mayPass(next)) {
                LoggedWait wait = grant(next);
                if (passInSomeOrder(holds.stream().filter(each -> !each.equals(next)).toList())) {
                    passes.add(next.claim());
                    return true;
                }
                release(next);
                if (wait != null) {
                    enqueue(wait);
                }
            }
        }
        return holds.isEmpty();
    }

    private boolean mayPass(LoggedHold next) {
        return ahead(next).stream()
                .allMatch(head -> head.claim().lock().isSet() && waitsFor(head, next.claim()));
    }

    /** Returns the others that are first in the queues of a claim's locks. */
    private List<LoggedWait> ahead(LoggedClaim claim) {
        List<LoggedWait> heads = new ArrayList<>();
        for (String lock : claim.locks()) {
            LoggedWait head = head(lock);
            if (head != null && !head.claim().equals(claim.claim())) {
                heads.add(head);
            }
        }
        return heads;
    }

    private @Nullable LoggedWait head(String lock) {
        NavigableSet<LoggedWait> queue = queues.get(lock);
        return queue == null || queue.isEmpty() ? null : queue.first();
    }

    private boolean waitsFor(LoggedWait set, Claim passing) {
        Set<LoggedWait> seen = new HashSet<>();
        Deque<LoggedWait> open = new ArrayDeque<>(List.of(set));
        while (!open.isEmpty()) {
            LoggedWait wait = open.remove();
            if (!seen.add(wait) || wait.claim().lock().mode().kind() == LockMode.Kind.LATCH) {
                continue;
            }
            for (String lock : wait.locks()) {
                List<LoggedHold> holds = holding.getOrDefault(lock, List.of());
                LoggedWait head = head(lock);
                if (holds.isEmpty() && head != null) {
                    open.add(head);
                }
                for (LoggedHold hold : holds) {
                    if (mayKeep(passing, hold)) {
                        return true;
                    }
                    waitsOf(hold.session()).values().stream()
                            .filter(other -> mayKeep(other.claim(), hold))
                            .forEach(open::add);
                }
            }
        }
        return false;
    }

    private boolean mayKeep(Claim wait, LoggedHold hold) {
        return wait.session().value() == hold.session()
                && position < detachedAt.applyAsLong(hold.claim())
                && (hold.number() < wait.number()
                        || hold.claim().lock().owner() == wait.lock().owner());
    }

    /** Begins a hold, and returns the wait that this ends, if any. */
    private @Nullable LoggedWait grant(LoggedHold hold) {
        hold.locks()
                .forEach(lock -> holding.computeIfAbsent(lock, any -> new ArrayList<>()).add(hold));
        LoggedWait wait = waitsOf(hold.session()).get(hold.claim());
        if (wait != null) {
            dequeue(wait);
        }
        return wait;
    }

    private void release(LoggedHold hold) {
        hold.locks().forEach(lock -> holding.getOrDefault(lock, new ArrayList<>()).remove(hold));
    }

    private void enqueue(LoggedWait wait) {
        wait.locks().forEach(lock -> queue(lock).add(wait));
        waitsOf(wait.session()).put(wait.claim(), wait);
    }

    private void dequeue(LoggedWait wait) {
        wait.locks().forEach(lock -> queue(lock).remove(wait));
        waitsOf(wait.session()).remove(wait.claim());
    }

    private NavigableSet<LoggedWait> queue(String lock) {
        return queues.computeIfAbsent(
                lock, any -> new TreeSet<>(Comparator.comparingLong(LoggedWait::enqueued)));
    }

    private Map<Claim, LoggedWait> waitsOf(long session) {
        return waitsBySession.computeIfAbsent(session, any -> new HashMap<>());
    }
}
