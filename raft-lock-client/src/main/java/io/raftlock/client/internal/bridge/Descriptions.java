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

/** Converts what the cluster reports to the types of the API. */
public final class Descriptions {
    private Descriptions() {}

    public static LockInfo info(LockName name, Response.LockHeld held) {
        return new LockInfo(
                name.value(),
                new FencingToken(held.token()),
                held.session(),
                held.client().name(),
                held.client().host(),
                held.client().pid(),
                held.metadata(),
                held.waiters(),
                new FencingToken(held.lastToken()));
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
                party.isCached());
    }

    /**
     * Returns the duration between two times, or empty if {@code reportedMillis} is 0, which the
     * cluster sends for an absent time.
     */
    private static Optional<Duration> between(long fromMillis, long toMillis, long reportedMillis) {
        return reportedMillis == 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, toMillis - fromMillis)));
    }

    /** Returns the token's status, judged by the lock's oldest holder. */
    public static TokenStatus status(FencingToken token, Optional<LockInfo> held) {
        if (held.isEmpty() || token.compareTo(held.get().token()) < 0) {
            return TokenStatus.STALE;
        }
        return token.compareTo(held.get().lastToken()) <= 0
                ? TokenStatus.CURRENT
                : TokenStatus.UNKNOWN;
    }

    /** Returns the token's status, judged by all listed holders of the lock. */
    public static TokenStatus statusAmong(FencingToken token, LockDetails lock) {
        List<FencingToken> held =
                lock.holders().stream().flatMap(holder -> holder.token().stream()).toList();
        if (held.contains(token)) {
            return TokenStatus.CURRENT;
        }
        // With several holders, the newest may have released first.
        boolean isShared = lock.permits() > 1 || lock.holderCount() > 1;
        boolean hasEnded =
                held.isEmpty()
                        || (isShared && held.size() == lock.holderCount())
                        || held.stream().anyMatch(each -> token.compareTo(each) < 0);
        return hasEnded ? TokenStatus.STALE : TokenStatus.UNKNOWN;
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
