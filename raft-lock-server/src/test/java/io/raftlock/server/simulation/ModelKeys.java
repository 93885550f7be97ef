package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Handover;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SpareTokens;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * The transactions on one key that {@link RedisUser} makes. The model takes their tests from the
 * state machine, and checks that each change was allowed.
 */
record ModelKeys(ModelLocks locks, String client, long clockMillis, LongSupplier nextToken) {
    static boolean isKey(Grant hold) {
        return hold.handover() != null && hold.handover().value() != null;
    }

    void follow(Request.Transact request, Outcome actual) {
        if (actual instanceof Outcome.Transacted done) {
            List<KeyTransaction.Step> steps =
                    request.transaction().steps().stream()
                            .filter(step -> step.guard().admits(done.result().trueTests()))
                            .toList();
            steps.forEach(step -> make(request, step.change()));
            request.transaction()
                    .taken()
                    .forEach(
                            name ->
                                    require(
                                            !locks.get(name).isUnused(),
                                            "%s is free, and was not taken",
                                            name));
        }
    }

    private void make(Request.Transact request, KeyTransaction.Change change) {
        LockName name = request.transaction().keys().get(change.key());
        Grant hold = locks.get(name).holds().stream().findFirst().orElse(null);
        switch (change.action()) {
            case TAKE -> {
                require(
                        locks.mayPass(
                                new Claim(
                                        request.session(),
                                        request.number(),
                                        new LockRequest(name, 0, 0, ""))),
                        "%s is taken out of turn",
                        name);
                locks.grant(key(name, nextToken.getAsLong(), clockMillis, change));
            }
            case ADOPT -> {
                require(
                        hold != null && hold.claim().session().equals(request.session()),
                        "%s is adopted by another session",
                        hold);
                locks.replace(hold, key(name, hold.token(), hold.sinceMillis(), change));
            }
            case DELETE -> {
                require(
                        hold != null
                                && isKey(hold)
                                && request.transaction().tests().stream()
                                        .anyMatch(
                                                test ->
                                                        test.value()
                                                                .equals(hold.handover().value())),
                        "%s is deleted without its value",
                        hold);
                locks.end(hold);
            }
            case REPLACE, EXPIRE, PROLONG, TAKE_COUNTED, INCREMENT, DECREMENT, KEEP_RECEIPT ->
                    throw new IllegalArgumentException("the simulation does not make " + change);
        }
    }

    private Grant key(LockName name, long token, long sinceMillis, KeyTransaction.Change change) {
        return new Grant(
                new Claim(new SessionId(0), 0, new LockRequest(name, 0, 0, "Redis key")),
                token,
                sinceMillis,
                clockMillis + change.millis(),
                SpareTokens.NONE,
                Handover.ofKey(client, change.value()));
    }
}
