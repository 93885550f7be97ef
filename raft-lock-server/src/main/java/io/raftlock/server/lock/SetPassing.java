package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.WaitWalk.Scope;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Lets a claim bypass ("pass") a waiting lock set if the claim's caller holds a lock that the set
 * needs. A <i>lock set</i> is a request for several locks at once. Owned by the state machine.
 *
 * <p>To avoid starvation, a waiting set keeps later requests from acquiring its free locks. A
 * caller that holds one of the set's locks and requests another would then wait forever, even if
 * all callers lock in a fixed order. Such a claim is granted as soon as its locks are free,
 * provided that every set at the head of those locks' queues is waiting for the caller, directly or
 * indirectly. Queues are never reordered.
 *
 * <p>A short search for such claims runs whenever a wait begins or a set keeps a lock free. The
 * leader's {@link Command.Stamp} commands trigger a longer, periodic <i>review</i>, which finds
 * what the short search missed and what {@link SetRounds} postponed.
 */
final class SetPassing {
    private static final int SHORT_SEARCH_STEPS = 512;
    private static final long REVIEW_INTERVAL_MILLIS = 250;
    private static final int NEWEST_CANDIDATE_COUNT = 4;
    private static final long HASH_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private final Sessions sessions;
    private final Locks locks;
    private final Claims claims;
    private final SetPasses passes;
    private final WorkBudget budget;
    private final Rules rules;
    private final SetRounds rounds;
    private final SetQueues queues;
    private final LegacySetPasses legacy;
    private long nextReviewMillis;

    /** The lock name after which the review resumes; empty to start over. */
    private String reviewedUpTo;

    SetPassing(
            Sessions sessions,
            Locks locks,
            Claims claims,
            WorkBudget budget,
            Rules rules,
            Deferred saved) {
        this.rules = rules;
        rounds = claims.rounds();
        queues = new SetQueues(sessions, locks);
        legacy = new LegacySetPasses(locks, sessions, claims, queues, this::scheduleReview);
        this.sessions = sessions;
        this.locks = locks;
        this.claims = claims;
        this.budget = budget;
        passes = locks.setPasses();
        saved.passes().forEach(passes::put);
        nextReviewMillis = saved.reviewMillis();
        reviewedUpTo = saved.reviewedUpTo();
    }

    /**
     * Tries to let a new claim bypass the sets that block it. If this returns true, the bypass has
     * been recorded and the claim must be granted.
     */
    boolean tryBypass(LogPosition position, Claim claim) {
        return tryBypass(position, claim, budget.search(SHORT_SEARCH_STEPS));
    }

    /**
     * Tries to let a Redis transaction bypass the set that heads the queue of a free lock. Returns
     * true if the transaction may acquire the lock.
     */
    boolean tryBypass(LogPosition position, Request.Transact request, LockName name) {
        Lock lock = locks.find(name);
        return rules.bypassesSetsByCaller()
                && lock != null
                && lock.isFree()
                && tryBypass(
                        position,
                        new Claim(
                                request.session(),
                                request.number(),
                                new LockRequest(name, request.number(), 0, "")));
    }

    /** Grants the waiters that the last command has made eligible to bypass a set. */
    void afterCommand(LogPosition position) {
        for (Claim wait : locks.drainNewlyBlockedWaiters()) {
            if (!locks.keptFreeLocks().isEmpty()) {
                review(position, wait, budget.search(SHORT_SEARCH_STEPS));
            }
        }
    }

    boolean isReviewDue(long clockMillis) {
        return !locks.keptFreeLocks().isEmpty() && clockMillis >= nextReviewMillis;
    }

    /** Continues the review of the locks that sets keep free, if it is due. */
    void reviewIfDue(LogPosition position) {
        if (!isReviewDue(claims.clockMillis())) {
            return;
        }
        nextReviewMillis = claims.clockMillis() + REVIEW_INTERVAL_MILLIS;
        while (budget.hasRoomForSearch()) {
            LockName next =
                    reviewedUpTo.isEmpty()
                            ? locks.keptFreeLocks().first()
                            : locks.keptFreeLocks().higher(new LockName(reviewedUpTo));
            reviewedUpTo = next == null ? "" : next.value();
            Claim head = next == null ? null : locks.get(next).head();
            if (head == null) {
                return;
            }
            review(position, head, budget.search());
            if (locks.keptFreeLocks().isEmpty()) {
                reviewedUpTo = "";
                return;
            }
        }
    }

    /**
     * Follows the wait-for graph from the given claim, and grants each waiter that may bypass a
     * set.
     */
    private void review(LogPosition position, Claim start, WorkBudget.Search search) {
        if (!rules.bypassesSetsByCaller()) {
            legacy.review(position, start, search);
            return;
        }
        boolean hasGranted = true;
        while (hasGranted && search.step() && queues.isWaiting(start)) {
            hasGranted = false;
            for (Claim wait : candidates(position, start, search)) {
                if (tryBypass(position, wait, search)) {
                    claims.grantOutOfTurn(position, wait);
                    hasGranted = true;
                }
            }
        }
    }

    /**
     * Returns the waiters in the claim's wait-for graph that are blocked only by sets.
     *
     * <p>The first element is chosen pseudo-randomly, with the log position as the seed, because
     * with a fixed order the same callers could take turns bypassing the set forever. Three times
     * out of four, the choice is limited to the newest waiters. Their callers are more likely to
     * hold a lock, as callers that hold nothing have usually waited longer.
     */
    private List<Claim> candidates(LogPosition position, Claim start, WorkBudget.Search search) {
        List<Claim> candidates = new ArrayList<>();
        int stepsReservedForBypasses = search.stepsLeft() / 2;
        boolean _ =
                new WaitWalk(sessions, locks, search, Scope.CLIENT)
                        .anyMatch(
                                start,
                                wait -> {
                                    if (!queues.setsAhead(wait, search).isEmpty()) {
                                        candidates.add(wait);
                                    }
                                    return !candidates.isEmpty()
                                            && search.stepsLeft() <= stepsReservedForBypasses;
                                },
                                hold -> false);
        candidates.sort(Claim.ORDER.reversed());
        long positionHash = position.value() * HASH_MULTIPLIER;
        int choiceCount =
                positionHash >>> 62 == 0
                        ? candidates.size()
                        : Math.min(candidates.size(), NEWEST_CANDIDATE_COUNT);
        if (choiceCount > 0) {
            Collections.swap(
                    candidates, 0, Math.floorMod(Long.hashCode(positionHash), choiceCount));
        }
        return candidates;
    }

    /**
     * Decides whether the claim bypasses the sets ahead of it, and if so records the bypass in each
     * set's {@link SetPass}.
     */
    private boolean tryBypass(LogPosition position, Claim claim, WorkBudget.Search search) {
        if (!rules.bypassesSetsByCaller()) {
            return legacy.tryBypass(position, claim, search);
        }
        Session session = sessions.get(claim.session());
        if (session.holdCount() == 0 && !session.isRedisSession()) {
            return false;
        }
        List<SetPass> passed = new ArrayList<>();
        for (Claim set : queues.setsAhead(claim, search)) {
            if (!queues.waitsFor(set, claim, search, Scope.CLIENT)) {
                return false;
            }
            SetPass pass =
                    rounds.stateAfterBypass(
                            set,
                            claim,
                            claims.tokenAt(position),
                            claims.clockMillis(),
                            () ->
                                    session.callerHoldsAnyLock(claim)
                                            && queues.waitsFor(set, claim, search, Scope.CALLER));
            if (pass == null) {
                scheduleReview(rounds.pause(set, claims.clockMillis()));
                return false;
            }
            passed.add(pass);
        }
        passed.forEach(passes::put);
        return !passed.isEmpty();
    }

    private void scheduleReview(long clockMillis) {
        nextReviewMillis = Math.min(nextReviewMillis, clockMillis);
    }

    Deferred snapshot(List<LockName> admissions) {
        return new Deferred(admissions, passes.snapshot(), nextReviewMillis, reviewedUpTo);
    }
}
