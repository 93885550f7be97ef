package io.raftlock.chaos.checker;

import static io.raftlock.chaos.history.Operation.NEVER;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.KeyChange;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The history of one lock as operations on a fenced mutex. Their order comes only from the clients'
 * clock. The ledger decides only what became of calls without a clear answer, and which holds may
 * have ended without a release, at an unknown time.
 */
final class MutexHistory {
    private final Evidence evidence;
    private final RunHistory history;
    private final List<MutexOp> ops = new ArrayList<>();

    /**
     * Tokens that a client tried to release. If the log has their release, no other end must be
     * assumed.
     */
    private final Set<Long> releaseTried = new HashSet<>();

    private MutexHistory(Evidence evidence) {
        this.evidence = evidence;
        history = evidence.history();
    }

    /** Returns the operations on the lock, given its calls in the order in which they began. */
    static List<MutexOp> of(String lock, List<Operation> calls, Evidence evidence) {
        MutexHistory mutex = new MutexHistory(evidence);
        calls.stream().filter(Operation::isAcquire).forEach(mutex::acquire);
        mutex.releases(calls);
        calls.stream().filter(Operation::changesKey).forEach(mutex::keyCommand);
        evidence.ledger().holds().getOrDefault(lock, List.of()).forEach(mutex::ends);
        List<LoggedHold> early =
                evidence.ledger().earlyHolds().getOrDefault(lock, List.of()).stream()
                        .filter(mutex::wasHeld)
                        .toList();
        early.forEach(mutex::ends);
        if (!early.isEmpty()) {
            PositionTimes times = new PositionTimes(LogPositions.of(evidence));
            early.forEach(held -> mutex.excuseFailedTries(held, times));
        }
        return mutex.ops;
    }

    private boolean wasHeld(LoggedHold early) {
        Operation call = evidence.callOf(early);
        return early.how() == EndReason.RELEASED
                || (call != null && evidence.holdsOf(call).contains(early));
    }

    /**
     * If a release was lost with its leader, the lock stays taken until its client resends it or
     * its session ends, even after the holders that came early have finished.
     */
    private void excuseFailedTries(LoggedHold early, PositionTimes times) {
        Operation acquire = evidence.callOf(early);
        long fromNanos = acquire == null ? Long.MIN_VALUE : acquire.returnedNanos();
        for (LoggedHold held : evidence.ledger().holds().getOrDefault(early.lock(), List.of())) {
            if (held.token() < early.token() && held.ended() > early.ended()) {
                long toNanos = times.appliedByNanos(held.ended());
                ops.removeIf(
                        op ->
                                op.kind() == MutexOp.Kind.BUSY
                                        && op.returnedNanos() > fromNanos
                                        && op.invokedNanos() < toNanos);
            }
        }
    }

    private void acquire(Operation call) {
        if (call.isOk()) {
            add(MutexOp.Kind.ACQUIRE, call, call.token(), call.returnedNanos());
            return;
        }
        for (LoggedHold held : evidence.holdsOf(call)) {
            add(MutexOp.Kind.ACQUIRE, call, held.token(), history.settledNanos(call));
        }
        if (call.action() == Action.TRY_LOCK
                && LogPositions.saysTaken(call)
                && LogPositions.refusal(call, ErrorCode.NOT_AVAILABLE, evidence) != null) {
            add(MutexOp.Kind.BUSY, call, 0, call.returnedNanos());
        }
    }

    /** Most Redis replies have no token, so the log supplies it. */
    private void keyCommand(Operation call) {
        for (KeyChange change : evidence.changesOf(call)) {
            if (call.setsKey()) {
                add(MutexOp.Kind.ACQUIRE, call, change.token(), history.settledNanos(call));
            } else if (call.action() == Action.DELETE_KEY && call.isOk()) {
                releaseTried.add(change.token());
                add(MutexOp.Kind.RELEASE, call, change.token(), call.returnedNanos());
            }
        }
        if (call.setsKey() && call.isDeclined()) {
            add(MutexOp.Kind.BUSY, call, 0, call.returnedNanos());
        }
    }

    private void releases(List<Operation> calls) {
        Map<Long, Operation> answered = new HashMap<>();
        for (Operation call : calls) {
            if (call.isRelease()) {
                release(call, answered);
            }
        }
        answered.values()
                .forEach(
                        call ->
                                add(
                                        MutexOp.Kind.RELEASE,
                                        call,
                                        call.token(),
                                        history.settledNanos(call)));
    }

    private void release(Operation call, Map<Long, Operation> answered) {
        Returned returned = call.returned();
        if (history.settledNanos(call) != NEVER) {
            releaseTried.add(call.token());
            // After reentries the last release frees the lock.
            answered.put(call.token(), call);
        } else if (returned != null && LogPositions.saysNotHeld(call)) {
            add(MutexOp.Kind.NOT_HELD, call, call.token(), returned.atNanos());
        } else {
            releaseTried.add(call.token());
            add(MutexOp.Kind.END, call, call.token(), NEVER);
        }
    }

    private void ends(LoggedHold held) {
        Operation acquire = evidence.callOf(held);
        long from = acquire == null ? Long.MIN_VALUE : acquire.invokedNanos();
        if (acquire == null) {
            ops.add(new MutexOp(MutexOp.Kind.ACQUIRE, held.call(), held.token(), from, NEVER));
        }
        if (held.how() != EndReason.RELEASED || !releaseTried.contains(held.token())) {
            ops.add(new MutexOp(MutexOp.Kind.END, held.call(), held.token(), from, NEVER));
        }
    }

    private void add(MutexOp.Kind kind, Operation call, long token, long returnedNanos) {
        ops.add(new MutexOp(kind, call.call(), token, call.invokedNanos(), returnedNanos));
    }
}
