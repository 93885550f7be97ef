package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Limits how often requests may bypass a waiting lock set (a request for several locks at once).
 * {@link SetPassing} considers a request for a bypass if the request's session holds a lock that
 * the set is waiting for. But that lock may be held by a different caller in the session, so
 * unlimited bypasses could starve the set. Owned by the state machine.
 *
 * <p>Bypasses are therefore allowed in <i>rounds</i>, which are guaranteed to end: see {@link
 * #allowsBypass}. A round is followed by a <i>pause</i>, in which requests wait so that the set can
 * be granted. If the set is still waiting after a pause, a caller that holds one of its locks may
 * be unable to finish without another of them, so a new round begins.
 *
 * <p>Pauses grow until they are long enough for callers that need no further lock to finish and
 * release their holds. The growth depends on how long callers were seen to be active: the length of
 * the last round, and how far holds lasted into the pause. Idle time in one pause therefore does
 * not inflate the next.
 *
 * <p>A {@link SetPass} stores the current round or pause of one set. Its {@link
 * SetPass#lastPassMillis} is the time at which that round or pause began, and its {@link
 * SetPass#passedLocks} marks the locks that are excluded from the name-order rule of {@link
 * #allowsBypass}.
 */
final class SetRounds {
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MIN_GROWTH_MILLIS = 10;

    /** The value of {@link SetPass#roundToken} during a pause. */
    private static final long PAUSED = 0;

    /** The value of {@link SetPass#passedLocks} that disables bypasses in name order. */
    private static final int ALL_LOCKS = -1;

    private final Sessions sessions;
    private final Locks locks;

    SetRounds(Sessions sessions, Locks locks) {
        this.sessions = sessions;
        this.locks = locks;
    }

    /**
     * Returns the set's state after the claim bypasses it, or null if the claim has to wait.
     *
     * @param token the token that the claim would get
     * @param waitsForCaller whether the set is known to wait for the claim's caller
     */
    @Nullable SetPass stateAfterBypass(
            Claim set, Claim claim, long token, long clockMillis, BooleanSupplier waitsForCaller) {
        SetPass round =
                Objects.requireNonNullElseGet(
                        locks.setPasses().of(set),
                        () -> new SetPass(set.session(), set.number(), token, 0, 0, clockMillis));
        int requestedLocks = SetPasses.requestedLockMask(set, claim);
        boolean isNewRequest = !sessions.get(claim.session()).isWaiting(claim.number());
        if (allowsBypass(round, set, requestedLocks, isNewRequest)) {
            return round.passedLocks() == ALL_LOCKS
                    ? round
                    : withPassedLocks(round, round.passedLocks() & ~requestedLocks);
        }
        if (waitsForCaller.getAsBoolean()) {
            return withPassedLocks(round, round.passedLocks() | requestedLocks);
        }
        boolean isPauseOver = round.roundToken() == PAUSED && clockMillis >= endMillis(round);
        return isPauseOver
                ? new SetPass(
                        set.session(),
                        set.number(),
                        token,
                        nextRoundUsesNameOrder(round) ? 0 : ALL_LOCKS,
                        round.pauseMillis(),
                        clockMillis)
                : null;
    }

    /**
     * Starts a pause in the bypasses of the set, unless one has already begun. Returns the cluster
     * time at which the pause ends.
     */
    long pause(Claim set, long clockMillis) {
        SetPass round = locks.setPasses().of(set);
        if (round == null || round.roundToken() != PAUSED) {
            long previousPauseMillis = round == null ? 0 : round.pauseMillis();
            long activeMillis = round == null ? 0 : clockMillis - round.lastPassMillis();
            long pauseMillis =
                    Math.max(
                            FIRST_PAUSE_MILLIS,
                            previousPauseMillis
                                    + MIN_GROWTH_MILLIS
                                    + Math.min(previousPauseMillis, activeMillis));
            round =
                    new SetPass(
                            set.session(),
                            set.number(),
                            PAUSED,
                            round == null ? 0 : round.passedLocks(),
                            pauseMillis,
                            clockMillis);
            locks.setPasses().put(round);
        }
        return endMillis(round);
    }

    /**
     * Called before a hold ends. If the hold has lasted into a pause, its caller was still active,
     * so the pause is extended.
     */
    void beforeHoldEnds(Claim claim, long clockMillis) {
        Grant hold = locks.setPasses().isEmpty() ? null : locks.grantOf(claim);
        if (hold == null) {
            return;
        }
        for (LockName name : claim.names()) {
            Claim set = locks.get(name).head();
            SetPass pause = set == null ? null : locks.setPasses().of(set);
            if (set != null
                    && pause != null
                    && pause.roundToken() == PAUSED
                    && hold.sinceMillis() <= pause.lastPassMillis()) {
                long activeMillis =
                        Math.min(pause.pauseMillis(), clockMillis - pause.lastPassMillis());
                locks.setPasses()
                        .put(
                                new SetPass(
                                        set.session(),
                                        set.number(),
                                        PAUSED,
                                        pause.passedLocks(),
                                        pause.pauseMillis() + activeMillis / set.lockCount(),
                                        pause.lastPassMillis()));
            }
        }
    }

    /**
     * Whether the next round allows bypasses in name order. Such bypasses help callers that lock in
     * name order to finish. However, they also let callers that use another order begin a new
     * sequence of locks, which delays the set. The cluster cannot tell the two kinds of caller
     * apart, so the rule is toggled each time the pause doubles.
     */
    private static boolean nextRoundUsesNameOrder(SetPass pause) {
        return Long.numberOfLeadingZeros(pause.pauseMillis()) % 2 == 0;
    }

    private static long endMillis(SetPass pause) {
        return pause.lastPassMillis() + pause.pauseMillis();
    }

    /**
     * Whether the current round allows a bypass. There are two cases:
     *
     * <ul>
     *   <li>The set is blocked anyway, by an earlier waiter or by a hold that {@linkplain
     *       #keepsRoundOpen keeps the round open}.
     *   <li>The bypass is in <i>name order</i>: the requested locks sort after one of the set's
     *       locks that is held and not marked in {@link SetPass#passedLocks}. This lets callers
     *       that lock in name order finish.
     * </ul>
     */
    private boolean allowsBypass(
            SetPass round, Claim set, int requestedLocks, boolean isNewRequest) {
        List<LockName> names = set.names();
        LockName firstRequested =
                IntStream.range(0, names.size())
                        .filter(index -> (requestedLocks & (1 << index)) != 0)
                        .mapToObj(names::get)
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        for (int index = 0; index < names.size(); index++) {
            Lock lock = locks.get(names.get(index));
            Grant hold = lock.oldestGrant();
            boolean isInNameOrder =
                    (round.passedLocks() & (1 << index)) == 0
                            && lock.name().compareTo(firstRequested) < 0;
            if (!set.equals(lock.head())
                    || (hold != null
                            && (keepsRoundOpen(round, hold, isNewRequest) || isInNameOrder))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the hold keeps the round open. The first round lasts as long as the holds whose
     * tokens predate it, which includes those of earlier waiters with tickets. A later round exists
     * to let one caller finish: the one whose request began the round. It therefore admits only new
     * requests, not those already queued.
     */
    private static boolean keepsRoundOpen(SetPass round, Grant hold, boolean isNewRequest) {
        return round.pauseMillis() == 0
                ? hold.token() < round.roundToken()
                : isNewRequest && hold.token() <= round.roundToken();
    }

    private static SetPass withPassedLocks(SetPass round, int bits) {
        return new SetPass(
                round.session(),
                round.number(),
                round.roundToken(),
                bits,
                round.pauseMillis(),
                round.lastPassMillis());
    }
}
