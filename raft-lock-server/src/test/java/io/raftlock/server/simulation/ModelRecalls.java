package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.ForcedRelease;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Handover;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.SpareTokens;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** The spare tokens and the recalls of the model, also of holds that have ended. */
final class ModelRecalls {
    /** What a holder has to stop after its grace. */
    static final long STOP_MILLIS = 500;

    private final ModelLocks locks;
    private final Consumer<Notice> notices;
    private final Map<Claim, Recall> recalls = new HashMap<>();
    private final Map<Claim, List<SpareTokens>> ranges = new HashMap<>();
    private final Set<Claim> askedInThisEntry = new HashSet<>();

    /** The holds that were ended by force only after their holders could have heard of it. */
    private final Set<Claim> awaited = new HashSet<>();

    /** The earliest end that a grace period has given each hold. */
    private final Map<Claim, Long> graceEnds = new HashMap<>();

    ModelRecalls(ModelLocks locks, Consumer<Notice> notices) {
        this.locks = locks;
        this.notices = notices;
    }

    // -- spare tokens

    void askForTokens(Claim claim) {
        if (claim.lock().terms().isCached()) {
            askedInThisEntry.add(claim);
        }
    }

    /**
     * Those who asked get the rest of the entry, if they have their locks and nobody wants them. A
     * proxy for a local queue gets it although others wait, with a recall.
     */
    void entryEnded(SpareTokens rest) {
        for (Claim claim : askedInThisEntry) {
            boolean isAwaited = !locks.get(claim.name()).queue().isEmpty();
            boolean isProxy = claim.extras().get(ExtraTerm.HAND_OFF) != 0;
            if (!recalls.containsKey(claim) && (isProxy || !isAwaited)) {
                holdOf(claim)
                        .filter(hold -> hold.deadlineMillis() == 0)
                        .ifPresent(hold -> give(hold, rest));
                if (isAwaited) {
                    wanted(claim.name());
                }
            }
        }
        askedInThisEntry.clear();
    }

    private void give(Grant hold, SpareTokens range) {
        ranges.computeIfAbsent(hold.claim(), any -> new ArrayList<>()).add(range);
        locks.replace(hold, new Grant(hold.claim(), hold.token(), hold.sinceMillis(), 0, range));
    }

    boolean wasGiven(Claim claim, long token) {
        return ranges.getOrDefault(claim, List.of()).stream()
                .anyMatch(range -> token >= range.first() && token < range.first() + range.count());
    }

    private boolean isCached(Grant hold) {
        return ranges.containsKey(hold.claim()) && hold.deadlineMillis() == 0;
    }

    private Optional<Grant> holdOf(Claim claim) {
        return locks.get(claim.name()).holdOf(claim.session(), claim.number());
    }

    // -- recalls

    /** Somebody asks for the lock. */
    void wanted(LockName name) {
        for (Grant hold : locks.get(name).holds()) {
            if (isCached(hold) && !recalls.containsKey(hold.claim())) {
                recall(hold, 0, false, 0, "");
            }
        }
    }

    /**
     * Applies a forced release.
     *
     * @param index of its entry, or 0 in a format in which it sets every deadline itself
     */
    Outcome force(
            Command.ForceRelease force,
            long clockMillis,
            long index,
            ToLongFunction<SessionId> ttlMillis) {
        boolean waits = force.graceMillis() < 0;
        long token = force.token();
        boolean isForAny = force.session().value() == 0;
        List<Grant> meant =
                locks.get(force.name()).holds().stream()
                        .filter(
                                hold ->
                                        token == 0
                                                || token >= hold.token()
                                                        && token <= hold.lastToken())
                        .filter(hold -> isForAny || hold.claim().session().equals(force.session()))
                        .toList();
        if ((token != 0 && isForAny && meant.size() > 1)
                || (waits && meant.stream().anyMatch(Grant::isReservation))) {
            return new Outcome.Refused(ErrorCode.CHANGE_REFUSED);
        }
        for (Grant hold : meant) {
            long graceEndMillis =
                    clockMillis
                            + (waits
                                    ? ttlMillis.applyAsLong(hold.claim().session())
                                    : Math.max(1, force.graceMillis()));
            if (hold.isReservation()) {
                revoke(hold, graceEndMillis);
                continue;
            }
            long endMillis = graceEndMillis + STOP_MILLIS;
            if (endMillis < latestEndMillis(hold.claim())) {
                recall(hold, graceEndMillis, waits, waits ? index : 0, force.reason());
                if (!waits) {
                    graceEnds.merge(hold.claim(), endMillis, Math::min);
                }
                if (!waits || index == 0) {
                    endBy(hold, endMillis);
                }
            }
        }

        return meant.isEmpty() ? new Outcome.Refused(ErrorCode.NOT_HOLDER) : new Outcome.Done();
    }

    private void endBy(Grant hold, long endMillis) {
        if (!isCached(hold) && (hold.deadlineMillis() == 0 || endMillis < hold.deadlineMillis())) {
            locks.setDeadline(hold, endMillis);
        }
    }

    void startDeadlines(long seenIndex, long clockMillis, ToLongFunction<SessionId> ttlMillis) {
        recalls.replaceAll(
                (claim, recall) -> {
                    Optional<Grant> hold = holdOf(claim);
                    if (recall.noticeIndex() == 0
                            || recall.noticeIndex() > seenIndex
                            || hold.isEmpty()) {
                        return recall;
                    }
                    long graceEndMillis = clockMillis + ttlMillis.applyAsLong(claim.session());
                    endBy(hold.get(), graceEndMillis + STOP_MILLIS);
                    return new Recall(recall.number(), recall.token(), graceEndMillis, false, true);
                });
    }

    /** Without its secret, nobody can take the reservation up. */
    void revoke(Grant reserved, long endMillis) {
        LockRequest lock = reserved.claim().lock();
        Claim claim =
                new Claim(
                        reserved.claim().session(),
                        0,
                        new LockRequest(lock.name(), 0, lock.maxHoldMillis(), lock.metadata()));
        locks.replace(
                reserved,
                new Grant(
                        claim,
                        reserved.token(),
                        reserved.sinceMillis(),
                        Math.min(endMillis, reserved.deadlineMillis()),
                        SpareTokens.NONE,
                        new Handover(
                                reserved.handover().client(),
                                reserved.handover().minEndMillis(),
                                null)));
    }

    private void recall(
            Grant hold, long graceEndMillis, boolean isImmediate, long noticeIndex, String reason) {
        Recall recall =
                new Recall(
                        hold.claim().number(),
                        hold.token(),
                        graceEndMillis,
                        false,
                        isImmediate,
                        noticeIndex);
        recalls.put(hold.claim(), recall);
        notices.accept(new Notice.HoldRecalled(hold.claim().session(), recall, reason));
    }

    boolean isForced(Claim claim) {
        return latestEndMillis(claim) != Long.MAX_VALUE;
    }

    /** Returns the end that an operator has set, or the highest number. */
    long latestEndMillis(Claim claim) {
        Recall recall = recalls.get(claim);
        return recall == null || recall.graceEndMillis() == 0
                ? Long.MAX_VALUE
                : recall.graceEndMillis() + STOP_MILLIS;
    }

    /** Returns how far the hold can be extended. A deadline that has not started sets no limit. */
    long latestExtensionMillis(Claim claim) {
        return isForced(claim) && recalls.get(claim).noticeIndex() == 0
                ? latestEndMillis(claim)
                : Long.MAX_VALUE;
    }

    /** The time of a hold is over. Returns what its client is told. */
    EndReason expire(Grant hold) {
        if (!isForced(hold.claim())) {
            return EndReason.MAX_HOLD_REACHED;
        }
        if (recalls.get(hold.claim()).isImmediate()
                && hold.deadlineMillis() < graceEnds.getOrDefault(hold.claim(), Long.MAX_VALUE)) {
            awaited.add(hold.claim());
        }
        recalls.compute(
                hold.claim(),
                (claim, open) ->
                        new Recall(open.number(), open.token(), open.graceEndMillis(), true));
        return EndReason.FORCED;
    }

    /** Whether the cluster has ended the hold for an operator. */
    boolean isEnforced(Claim claim) {
        return recalls.containsKey(claim) && recalls.get(claim).isEnforced();
    }

    /** Whether the hold has ended after a grace period, whether or not its holder knows. */
    boolean isOvertaken(Claim claim) {
        return isEnforced(claim) && !awaited.contains(claim);
    }

    /** Returns what the client of a session has to be told. */
    Set<Recall> of(SessionId session) {
        Set<Recall> own = new HashSet<>();
        recalls.forEach(
                (claim, recall) -> {
                    if (claim.session().equals(session)
                            && (recall.isEnforced() || holdOf(claim).isPresent())) {
                        own.add(recall);
                    }
                });
        return own;
    }

    void compareWith(Snapshot state) {
        for (ForcedRelease release : state.forcedReleases()) {
            require(
                    locks.get(release.name())
                            .holdOf(release.session(), release.number())
                            .isPresent(),
                    "%s outlives its hold",
                    release);
        }
        for (SessionRecord session : state.sessions()) {
            Set<Recall> own = of(session.id());
            require(
                    own.equals(Set.copyOf(session.recalls())),
                    "the recalls are %s instead of %s",
                    session.recalls(),
                    own);
        }
        for (LockRecord lock : state.locks()) {
            for (Grant hold : lock.holds()) {
                require(
                        !hold.isCached()
                                || lock.waiters().isEmpty()
                                || recalls.containsKey(hold.claim()),
                        "%s is awaited, and nobody asks for it",
                        hold);
            }
        }
    }
}
