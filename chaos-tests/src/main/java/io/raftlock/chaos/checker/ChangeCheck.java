package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.chaos.ledger.SessionLife;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Outcome;

import java.util.HashMap;
import java.util.Map;

/**
 * Each call that counts a latch down or resizes a semaphore has one request in the log if it
 * succeeded, and none if it failed. These requests do not carry the id of their call, so this
 * compares how many there are.
 */
final class ChangeCheck extends Check {
    ChangeCheck() {
        super(
                6,
                "changes take effect once",
                "the log has each successful count-down and resize once, and no failed one",
                "count-downs and resizes");
    }

    /**
     * A kind of change.
     *
     * @param permits that a semaphore got, or 0 for a latch
     */
    private record Change(String client, String lock, long permits) {}

    /** Numbers of calls and requests. */
    private static final class Count {
        private long succeeded;
        private long unknown;
        private long logged;

        void add(Result result) {
            succeeded += result == Result.OK ? 1 : 0;
            unknown += result == Result.INFO ? 1 : 0;
        }
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<Change, Count> counts = new HashMap<>();
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.COUNT_DOWN || call.action() == Action.RESIZE) {
                findings.examined();
                long permits = call.invoked().token();
                count(counts, new Change(call.client(), call.lock(), permits)).add(call.result());
            }
        }
        for (NumberedCommand request : evidence.ledger().requests()) {
            if (request.applications().stream().anyMatch(each -> isDone(each.outcome()))) {
                String client = clientOf(request, evidence.ledger());
                if (request.command().request() instanceof Request.CountDown down
                        && down.by() > 0) {
                    count(counts, new Change(client, down.name().value(), 0)).logged++;
                } else if (request.command().request() instanceof Request.ResizeSemaphore resize) {
                    String name = resize.name().value();
                    count(counts, new Change(client, name, resize.permits())).logged++;
                }
            }
        }
        counts.forEach((change, count) -> check(change, count, findings));
    }

    private static Count count(Map<Change, Count> counts, Change change) {
        return counts.computeIfAbsent(change, any -> new Count());
    }

    private static boolean isDone(Outcome outcome) {
        return outcome instanceof Outcome.Counted || outcome instanceof Outcome.Done;
    }

    private static String clientOf(NumberedCommand request, Ledger ledger) {
        SessionLife session = ledger.sessions().get(request.session());
        return session == null ? "" : session.client();
    }

    private static void check(Change change, Count count, Findings findings) {
        if (count.logged < count.succeeded || count.logged > count.succeeded + count.unknown) {
            String what =
                    change.permits == 0
                            ? "counted %s down".formatted(change.lock)
                            : "resized %s to %d".formatted(change.lock, change.permits);
            findings.add(
                    "%s %s %d times, and perhaps %d times more, but the log has %d requests"
                            .formatted(
                                    change.client,
                                    what,
                                    count.succeeded,
                                    count.unknown,
                                    count.logged));
        }
    }
}
