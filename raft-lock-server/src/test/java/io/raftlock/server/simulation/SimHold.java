package io.raftlock.server.simulation;

import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SpareTokens;

/**
 * What a client knows of an acquire beside its answer: spare tokens, and recalls, which can come
 * first.
 */
final class SimHold {
    /** Only the last few of a range are used, so that they run out often. */
    private static final int TOKENS_USED = 4;

    private final SimSession session;
    private final Claim claim;
    private long nextToken;
    private int tokensLeft;
    private boolean isEvicted;
    private long graceEndMillis = Long.MAX_VALUE;

    SimHold(SimSession session, Claim claim) {
        this.session = session;
        this.claim = claim;
    }

    /** The answer to a retry can have a range that is known already. */
    void add(SpareTokens range) {
        if (!range.isEmpty() && range.first() >= nextToken + tokensLeft) {
            tokensLeft = Math.min(TOKENS_USED, range.count());
            nextToken = range.first() + range.count() - tokensLeft;
        }
    }

    /** Whether the lock may stay with the client. */
    boolean isCached() {
        return tokensLeft > 0 && !isEvicted;
    }

    /** Takes the lock again without a message, if it can. */
    boolean take(long grantedToken) {
        if (!isCached() || !session.isUsable()) {
            return false;
        }
        session.client().simulation.takes().check(claim, nextToken++);
        if (--tokensLeft == TOKENS_USED / 2) {
            renew(grantedToken);
        }
        return true;
    }

    void renew(long token) {
        long answered = session.answeredUpTo();
        session.askForTokens(
                new Request.RenewTokens(
                        session.id(),
                        session.nextNumber(),
                        answered,
                        claim.name(),
                        claim.lock().owner(),
                        token),
                done -> add(done.spare()));
    }

    void evict() {
        isEvicted = true;
    }

    void recalled(Recall recall) {
        evict();
        if (recall.isForced()) {
            graceEndMillis = Math.min(graceEndMillis, recall.graceEndMillis());
        }
    }

    /**
     * Whether an operator has taken the lock. Who has not heard of that can rely on its token
     * alone.
     */
    boolean isTakenAway() {
        return graceEndMillis == Long.MAX_VALUE ? isEnforced() : !session.isBefore(graceEndMillis);
    }

    private boolean isEnforced() {
        return session.client().cluster.history.recalls(session.id()).isEnforced(claim);
    }

    /** Whether the log has a forced release of the hold. */
    boolean isForced() {
        return session.client().cluster.history.recalls(session.id()).isForced(claim);
    }
}
