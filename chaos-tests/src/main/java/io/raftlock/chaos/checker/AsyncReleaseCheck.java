package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.NumberedCommand;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A client sees its own releases, also those that did not wait: no later try of the same session
 * fails because of the released hold. A try may overtake the release, but is then repeated.
 */
final class AsyncReleaseCheck extends Check {
    AsyncReleaseCheck() {
        super(
                25,
                "asynchronous releases",
                "no try fails because of a hold that its client has released asynchronously",
                "tries after such releases");
    }

    private record Key(long session, String lock) {}

    private record Release(Operation call, LoggedHold hold) {}

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<Key, Release> latest = new HashMap<>();
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.ASYNC_RELEASE && call.isOk()) {
                LoggedHold hold = evidence.releasedBy(call);
                // Others may be the reason why a shared lock is not available.
                if (hold != null && !hold.isShared()) {
                    Release release = new Release(call, hold);
                    hold.locks()
                            .forEach(lock -> latest.put(new Key(hold.session(), lock), release));
                }
            } else if (call.action() == Action.TRY_LOCK) {
                checkTry(call, evidence.ledger().acquiresOf(call.call()), latest, findings);
            }
        }
    }

    private static void checkTry(
            Operation call,
            List<NumberedCommand> requests,
            Map<Key, Release> latest,
            Findings findings) {
        if (requests.isEmpty()) {
            return;
        }
        NumberedCommand last = requests.get(requests.size() - 1);
        for (String lock : call.locks()) {
            Release release = latest.get(new Key(last.session(), lock));
            if (release == null || release.call.returnedNanos() > call.invokedNanos()) {
                continue;
            }
            findings.examined();
            if (LogPositions.saysTaken(call)
                    && !call.isOverQuota()
                    && last.first().position() < release.hold.ended()) {
                findings.add(
                        "%s failed because of the %s, although %s had returned"
                                .formatted(call, release.hold, release.call),
                        call.returnedNanos(),
                        release.call.call(),
                        call.call());
            }
        }
    }
}
