package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Interferes with the locks of {@link FencedMutex} and {@link RedisKeys} as an administrator. The
 * first actor releases them by force, and the second sets and removes quotas on their prefix.
 */
final class Operator implements Workload {

    private static final int LONGEST_GRACE_MILLIS = 200;

    /** Rarely, so that long holds can still outlast their TTL. */
    private static final int LONG_HOLD_ONE_IN = 30;

    private static final int LONGEST_QUOTA_MILLIS = 300;
    private static final int LONGEST_PAUSE_MILLIS = 1_000;
    private static final int RETRY_MILLIS = 100;
    private static final int REMOVAL_ATTEMPTS = 10;

    private final Actor actor;
    private final LeaderConnection leader;
    private final String secret;

    Operator(Actor actor, Nodes nodes) {
        this.actor = actor;
        leader = new LeaderConnection(nodes, actor.random());
        secret = nodes.adminSecret();
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        if (actor.number() == 0) {
            forceRelease();
        } else {
            limitBriefly();
        }
    }

    private void forceRelease() {
        String lock =
                actor.random().nextInt(LONG_HOLD_ONE_IN) == 0
                        ? actor.spec().lockPrefix() + FencedMutex.LONG
                        : actor.randomLock();
        LockName name = new LockName(lock);
        Optional<Response> found = leader.ask(Optional.empty(), new Request.Describe(name));
        if (found.orElse(null) instanceof Response.LockHeld held) {
            // A hot lock often has its next holder by now, which the token must protect.
            long token = actor.random().nextInt(3) == 0 ? 0 : held.token();
            long graceMillis =
                    actor.random().nextBoolean()
                            ? 0
                            : actor.random().nextInt(LONGEST_GRACE_MILLIS) + 1;
            boolean _ =
                    call(
                            Action.FORCE_RELEASE,
                            lock,
                            token,
                            id ->
                                    new Request.ForceRelease(
                                            secret, name, token, graceMillis, Long.toString(id)));
        }
    }

    private void limitBriefly() {
        boolean isOfLocks = actor.random().nextBoolean();
        Quota.Resource resource = isOfLocks ? Quota.Resource.LOCKS : Quota.Resource.WAITERS;
        if (setQuota(resource, actor.random().nextInt(2) + (isOfLocks ? 2 : 1))) {
            actor.gate().rest(actor.randomNanos(LONGEST_QUOTA_MILLIS));
        }
        remove(resource);
        actor.gate().rest(actor.randomNanos(LONGEST_PAUSE_MILLIS));
    }

    /** Also removes the quotas that an earlier life of this client has left. */
    @Override
    public void releaseAll() {
        if (actor.number() != 0) {
            remove(Quota.Resource.LOCKS);
            remove(Quota.Resource.WAITERS);
        }
    }

    private void remove(Quota.Resource resource) {
        for (int left = REMOVAL_ATTEMPTS;
                left > 0 && !setQuota(resource, Quota.UNLIMITED);
                left--) {
            actor.gate().rest(actor.randomNanos(RETRY_MILLIS));
        }
    }

    private boolean setQuota(Quota.Resource resource, int most) {
        Quota quota =
                new Quota(Quota.Scope.PREFIX, actor.spec().lockPrefix() + '/', resource, most);
        return call(
                Action.SET_QUOTA, quota.name(), most, id -> new Request.SetQuota(secret, quota));
    }

    /** Sends a request once, reports it, and returns whether it succeeded. */
    private boolean call(Action action, String lock, long number, LongFunction<Request> request) {
        long call = actor.calls().invoked(actor.number(), action, lock, number);
        Optional<Response> answer = leader.ask(Optional.empty(), request.apply(call));
        CallOutcome outcome = answer.map(Operator::outcome).orElse(CallOutcome.info("unknown"));
        actor.calls().returned(call, outcome);
        return outcome.equals(CallOutcome.DONE);
    }

    private static CallOutcome outcome(Response answer) {
        if (answer instanceof Response.Done) {
            return CallOutcome.DONE;
        }
        if (NumberedSession.isRefusedAs(ErrorCode.NOT_HOLDER, answer)) {
            return CallOutcome.fail(ErrorCode.NOT_HOLDER.name());
        }
        throw new IllegalStateException("unexpected answer to an operator: " + answer);
    }
}
