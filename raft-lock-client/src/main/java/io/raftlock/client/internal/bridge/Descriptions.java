package io.raftlock.client.internal.bridge;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockUser;
import io.raftlock.client.LossReason;
import io.raftlock.client.TokenStatus;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Converts the cluster's responses into API types. */
public final class Descriptions {
    private Descriptions() {}

    public static LockInfo info(LockName name, Response.LockHeld response) {
        return new LockInfo(
                name.value(),
                new FencingToken(response.token()),
                response.session(),
                response.client().name(),
                response.client().host(),
                response.client().pid(),
                response.metadata(),
                response.waiters(),
                new FencingToken(response.lastToken()),
                response.isBeingReleased());
    }

    public static LockDetails details(LockName name, Response.LockDetails details) {
        return new LockDetails(
                name.value(),
                details.limit(),
                users(details.holders(), details),
                details.holderCount(),
                users(details.waiters(), details),
                details.waiterCount());
    }

    private static List<LockUser> users(List<LockParty> parties, Response.LockDetails details) {
        return parties.stream().map(party -> user(party, details.clockMillis())).toList();
    }

    private static LockUser user(LockParty party, long clockMillis) {
        return new LockUser(
                Optional.of(party.session()).filter(session -> session.value() != 0),
                party.client().name(),
                party.client().host(),
                party.client().pid(),
                party.metadata(),
                party.permits(),
                party.token() == 0
                        ? Optional.empty()
                        : Optional.of(new FencingToken(party.token())),
                between(party.sinceMillis(), clockMillis, party.sinceMillis()),
                between(clockMillis, party.untilMillis(), party.untilMillis()),
                party.isCached(),
                party.isBeingReleased());
    }

    /**
     * Returns the duration between two times, or empty if one of them is absent.
     *
     * @param optionalMillis whichever of the two times may be absent, which the cluster encodes as
     *     0
     */
    private static Optional<Duration> between(long fromMillis, long toMillis, long optionalMillis) {
        return optionalMillis == 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, toMillis - fromMillis)));
    }

    /** Returns the token's status, judged by the lock's oldest holder. */
    public static TokenStatus status(FencingToken token, Response.LockHeld oldestHolder) {
        if (token.value() < oldestHolder.token()) {
            return TokenStatus.STALE;
        }
        return token.value() <= oldestHolder.lastToken() && !oldestHolder.isInDoubt()
                ? TokenStatus.CURRENT
                : TokenStatus.UNKNOWN;
    }

    /** Returns the token's status, judged by all listed holders of the lock. */
    public static TokenStatus statusAmong(FencingToken token, Response.LockDetails lock) {
        if (lock.isCurrent(token.value())) {
            return TokenStatus.CURRENT;
        }
        return lock.isStale(token.value()) ? TokenStatus.STALE : TokenStatus.UNKNOWN;
    }

    public static LossReason lossReason(EndReason reason) {
        return switch (reason) {
            case SESSION_EXPIRED -> LossReason.SESSION_EXPIRED;
            case SESSION_CLOSED -> LossReason.SESSION_CLOSED;
            case MAX_HOLD_REACHED -> LossReason.MAX_HOLD_REACHED;
            case FORCED -> LossReason.FORCED;
        };
    }
}
