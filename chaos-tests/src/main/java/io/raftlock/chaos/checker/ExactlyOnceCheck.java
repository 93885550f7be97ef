package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.Evidence.Holder;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.server.lock.Outcome;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A request takes effect at most once, no matter how often it is retried. Each retry gets the same
 * answer, or one that reports a later state.
 */
final class ExactlyOnceCheck extends Check {
    /** Kind of the events in which clients report unequal answers to retries. */
    private static final String UNEQUAL = "retry";

    /** The refusals with which the cluster ends a wait. */
    private static final Set<ErrorCode> ENDS_OF_WAITS =
            Set.of(
                    ErrorCode.TOO_MANY_PERMITS,
                    ErrorCode.NOT_HOLDER,
                    ErrorCode.DEADLOCK,
                    ErrorCode.DENIED);

    ExactlyOnceCheck() {
        super(
                6,
                "exactly once",
                "a request takes effect at most once, and retries get the same response",
                "requests");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        for (NumberedCommand request : evidence.ledger().requests()) {
            findings.examined();
            checkAnswers(request, findings);
        }
        checkHolds(evidence, findings);
        checkReleases(evidence, findings);
        evidence.history().operations().stream()
                .filter(call -> call.action() == Action.RETRY && call.isOk())
                .forEach(call -> checkRetry(call, evidence, findings));
        evidence.history()
                .all(Event.Noted.class)
                .filter(noted -> noted.kind().equals(UNEQUAL))
                .forEach(noted -> findings.add(noted.text(), noted.atNanos()));
    }

    private static void checkAnswers(NumberedCommand request, Findings findings) {
        List<NumberedCommand.Application> all = request.applications();
        for (int i = 1; i < all.size(); i++) {
            Outcome before = all.get(i - 1).outcome();
            Outcome after = all.get(i).outcome();
            if (!follows(before, after)) {
                findings.add(
                        "request %d of session %d had the outcome %s at %d, and then %s at %d"
                                .formatted(
                                        request.number(),
                                        request.session(),
                                        before,
                                        all.get(i - 1).position(),
                                        after,
                                        all.get(i).position()),
                        Violation.NO_TIME,
                        request.call());
            }
        }
    }

    /** Whether a retry may have an outcome after a certain earlier one. */
    static boolean follows(Outcome before, Outcome after) {
        if (before.equals(after)
                || isRefused(after, ErrorCode.ALREADY_COMPLETED)
                || isRefused(after, ErrorCode.SESSION_EXPIRED)
                || isRefused(before, ErrorCode.TOO_MANY_REQUESTS)) {
            return true;
        }
        boolean claimed = before instanceof Outcome.Queued || before instanceof Outcome.Granted;
        boolean endsWait =
                after instanceof Outcome.Granted
                        || (after instanceof Outcome.Refused refused
                                && ENDS_OF_WAITS.contains(refused.code()));
        return (before instanceof Outcome.Queued && endsWait)
                || (claimed && isRefused(after, ErrorCode.CANCELLED));
    }

    private static boolean isRefused(Outcome outcome, ErrorCode code) {
        return outcome instanceof Outcome.Refused refused && refused.code() == code;
    }

    /** A client whose grant is released by force before it learns of it sends a new request. */
    private static boolean isAcquiredAgain(LoggedHold first, LoggedHold second) {
        return first.how() == EndReason.FORCED
                && first.ended() <= second.granted()
                && first.claim().number() != second.claim().number();
    }

    private static void checkHolds(Evidence evidence, Findings findings) {
        Map<Long, LoggedHold> byCall = new HashMap<>();
        evidence.ledger().holds().values().stream()
                .flatMap(List::stream)
                .distinct() // a set is there for each of its locks
                .filter(held -> held.call() != 0)
                .forEach(
                        held -> {
                            LoggedHold before = byCall.put(held.call(), held);
                            if (before != null && !isAcquiredAgain(before, held)) {
                                findings.add(
                                        "call %d was granted twice: %s and %s"
                                                .formatted(held.call(), before, held),
                                        Violation.NO_TIME,
                                        held.call());
                            }
                        });
    }

    /**
     * A hold without reentry can be released only once. A second OK would have freed another hold.
     */
    private static void checkReleases(Evidence evidence, Findings findings) {
        Set<Holder> reentered = new HashSet<>();
        Set<Holder> released = new HashSet<>();
        for (Operation call : evidence.history().operations()) {
            Holder hold = Holder.of(call, call.token());
            if (call.action() == Action.REENTER) {
                reentered.add(hold);
            } else if (call.isRelease()
                    && call.isOk()
                    && !released.add(hold)
                    && !reentered.contains(hold)) {
                findings.add(
                        "%s of token %d is the second one with the answer OK"
                                .formatted(call, call.token()),
                        call.returnedNanos(),
                        call.call());
            }
        }
    }

    private static void checkRetry(Operation retry, Evidence evidence, Findings findings) {
        Optional<Operation> first = evidence.history().retriedBy(retry);
        Returned returned = retry.returned();
        long answered = returned == null ? 0 : returned.token();
        if (first.isEmpty() || answered == 0 || !first.get().isAcquire()) {
            return;
        }
        findings.examined();
        long granted =
                first.get().isOk()
                        ? first.get().token()
                        : evidence.holdsOf(first.get()).stream()
                                .mapToLong(LoggedHold::token)
                                .findFirst()
                                .orElse(0);
        if (granted != answered) {
            findings.add(
                    "%s returned token %d, but %s has token %d"
                            .formatted(retry, answered, first.get(), granted),
                    retry.returnedNanos(),
                    retry.call(),
                    first.get().call());
        }
    }
}
