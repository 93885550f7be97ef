package io.raftlock.chaos.ledger;

import io.raftlock.chaos.ledger.Reservations.Reservation;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks all holds and waits during a replay. It records outcomes and does not decide who is next,
 * so that checks can compare them with the rules.
 */
final class HoldTracker {
    private record Asker(long session, long number) {}

    /** The open holds of each lock. That of a set is there for each of its locks. */
    private final Map<String, List<LoggedHold>> holding = new HashMap<>();

    private final Map<Asker, LoggedWait> waiting = new LinkedHashMap<>();
    private final Set<Claim> upgrades = new HashSet<>();
    private final Map<Long, Map<Long, Claim>> claims = new HashMap<>();
    private final List<LoggedHold> holds = new ArrayList<>();
    private final List<LoggedWait> waits = new ArrayList<>();
    private final List<String> anomalies = new ArrayList<>();
    private final Sharing sharing = new Sharing();
    private final Reservations reservations = new Reservations();
    private final Deferrals deferrals = new Deferrals();
    private final Map<Claim, Long> detachedAt = new HashMap<>();

    /** From when the holds that were released by force may end, on the cluster clock. */
    private final Map<Claim, Long> forcedEnds = new HashMap<>();

    private long format6At = Long.MAX_VALUE;
    private long clockMillis;

    void beginEntry(long clockMillis) {
        this.clockMillis = clockMillis;
        deferrals.beginEntry();
    }

    long clockMillis() {
        return clockMillis;
    }

    void formatRaised(int format, long position) {
        if (format >= Snapshot.LIFETIMES_FORMAT) {
            format6At = Math.min(format6At, position);
        }
    }

    boolean isFormat6() {
        return format6At != Long.MAX_VALUE;
    }

    void granted(Claim claim, long token, long position) {
        start(claim, callOf(claim), token, position);
    }

    private static long callOf(Claim claim) {
        return NumberedCommand.callOf(claim.lock().metadata());
    }

    private void start(Claim claim, long call, long token, long position) {
        LoggedHold held =
                new LoggedHold(claim, call, token, position, LoggedHold.NOT_ENDED, EndReason.NONE);
        for (String lock : held.locks()) {
            List<LoggedHold> others = holding.computeIfAbsent(lock, any -> new ArrayList<>(1));
            if (!sharing.fits(claim, others.stream().map(LoggedHold::claim).toList(), position)) {
                anomalies.add("%s was granted without room beside %s".formatted(held, others));
            }
            if (others.stream()
                    .anyMatch(
                            other ->
                                    other.token() == token
                                            && Sharing.isSameOwner(other.claim(), claim))) {
                anomalies.add(
                        "the owner of the %s has another with that token, so a release is ambiguous"
                                .formatted(held));
            }
            others.add(held);
        }
        claims(held.session()).put(held.number(), claim);
        reservations.granted(claim, clockMillis);
    }

    void queued(Claim claim, int place, long position) {
        LoggedWait wait =
                new LoggedWait(
                        claim,
                        callOf(claim),
                        position,
                        place,
                        LoggedHold.NOT_ENDED,
                        EndReason.NONE);
        waiting.put(new Asker(wait.session(), wait.number()), wait);
        claims(wait.session()).put(wait.number(), claim);
        if (claim.lock().mode().equals(LockMode.WRITE) && isHeldByOwnerOf(claim, claim.name())) {
            upgrades.add(claim);
        }
        checkSize(wait, position);
    }

    /** Reports the waits for a semaphore that should have been refused when it shrank. */
    void checkSizes(LockName semaphore, long position) {
        waiting.values().stream()
                .filter(wait -> wait.claim().name().equals(semaphore))
                .forEach(wait -> checkSize(wait, position));
    }

    private void checkSize(LoggedWait wait, long position) {
        if (isOversized(wait.claim(), position)) {
            anomalies.add(
                    "the %s goes on after %d, although there are not so many permits"
                            .formatted(wait, position));
        }
    }

    /** Whether the claim has to be refused, since it asks for more permits than there are. */
    boolean isOversized(Claim claim, long position) {
        LockMode mode = claim.lock().mode();
        return isFormat6()
                && mode.kind() == LockMode.Kind.SEMAPHORE
                && mode.permits() > sharing.limit(claim, position);
    }

    /** Whether the owner of a waiting claim held the read lock when it asked for the write lock. */
    boolean isUpgrade(Claim wait) {
        return upgrades.contains(wait);
    }

    boolean isHeldByOwnerOf(Claim claim, LockName lock) {
        return holding.getOrDefault(lock.value(), List.of()).stream()
                .anyMatch(held -> Sharing.isSameOwner(held.claim(), claim));
    }

    /** Returns the claim of a request if it waits, or else null. */
    @Nullable Claim waiter(long session, long number) {
        LoggedWait wait = waiting.get(new Asker(session, number));
        return wait == null ? null : wait.claim();
    }

    /** Returns the claim of a lock's oldest hold, or else of its first wait; null if unused. */
    @Nullable Claim oldestClaim(LockName lock) {
        return Stream.concat(
                        holding.getOrDefault(lock.value(), List.of()).stream(),
                        waiting.values().stream())
                .filter(each -> each.locks().contains(lock.value()))
                .map(LoggedClaim::claim)
                .findFirst()
                .orElse(null);
    }

    void waiterRefused(long session, long number, ErrorCode code, long position) {
        LoggedWait wait = waiting.get(new Asker(session, number));
        if (wait != null && wait.isMarked() && code == ErrorCode.DENIED) {
            // It stays in the queue until its client cancels it.
            return;
        }
        EndReason how =
                code == ErrorCode.TOO_MANY_PERMITS ? EndReason.OVERSIZED : EndReason.REFUSED;
        endWait(session, number, position, how);
    }

    void waiterGranted(long session, long number, long token, long position) {
        LoggedWait wait = endWait(session, number, position, EndReason.GRANTED);
        if (wait == null) {
            anomalies.add(
                    "request %d of session %d was granted, but does not wait"
                            .formatted(number, session));
            return;
        }
        start(wait.claim(), wait.call(), token, position);
        countChange(wait.claim(), position);
    }

    private void countChange(Claim claim, long position) {
        if (isFormat6()) {
            deferrals.changed(claim.lock().names().size(), position);
        }
    }

    /** Gives the owner's hold of a mutex another token in place of its ticket. */
    void renewed(Request.RenewTokens renew, long token) {
        holding.getOrDefault(renew.name().value(), new ArrayList<>())
                .replaceAll(
                        held ->
                                held.token() == renew.token() && held.isMarked()
                                        ? held.withToken(token)
                                        : held);
    }

    /**
     * Ends the hold of an owner with a token if it still exists, or else the wait with that ticket.
     */
    void released(Request.Release release, long position) {
        if (open(release.name()).stream().noneMatch(held -> isReleasedBy(release, held))) {
            for (long number : List.copyOf(claims(release.session().value()).keySet())) {
                LoggedWait wait = waiting.get(new Asker(release.session().value(), number));
                if (wait != null && wait.isMarked() && wait.enqueued() == release.token()) {
                    endWait(wait.session(), number, position, EndReason.RELEASED);
                }
            }
        }
        end(
                release.name().value(),
                held -> isReleasedBy(release, held),
                position,
                EndReason.RELEASED);
    }

    private static boolean isReleasedBy(Request.Release release, LoggedHold held) {
        return held.token() == release.token()
                && held.claim().session().equals(release.session())
                && held.claim().lock().owner() == release.owner();
    }

    /** Notes a release that was refused. Its hold must have ended before, for a known reason. */
    void notReleased(Request.Release release, long position) {
        holding.getOrDefault(release.name().value(), List.of()).stream()
                .filter(held -> isReleasedBy(release, held))
                .filter(held -> !detachedAt.containsKey(held.claim()))
                .forEach(
                        held ->
                                anomalies.add(
                                        "the release of the %s was refused at %d, although nothing had ended it"
                                                .formatted(held, position)));
    }

    /**
     * Ends the hold of an acquire that has reached its end. Returns false if it is another lock's.
     */
    boolean expired(LockName lock, long session, long number, boolean isForced, long position) {
        Claim claim = claims(session).get(number);
        if (claim == null || !claim.lock().names().contains(lock)) {
            return false;
        }
        if (isForced && forcedEnds.getOrDefault(claim, Long.MAX_VALUE) > clockMillis) {
            anomalies.add(
                    "%s was ended by force at %d, before any grace period was over"
                            .formatted(claim, position));
        }
        endClaim(session, number, position, isForced ? EndReason.FORCED : EndReason.MAX_HOLD);
        countChange(claim, position);
        return true;
    }

    /**
     * Takes a hold from its session. It lasts until it is taken up or its time is over.
     *
     * @param endMillis of the reservation, according to the state machine
     */
    void detached(Request.DetachHold detach, long endMillis, long position) {
        for (LoggedHold held : holding.getOrDefault(detach.name().value(), List.of())) {
            if (held.token() == detach.token()) {
                claims(held.session()).remove(held.number());
                detachedAt.put(held.claim(), position);
                long dueMillis =
                        reservations
                                .detached(held, clockMillis + detach.reservedMillis(), isFormat6())
                                .endMillis();
                if (endMillis != dueMillis) {
                    anomalies.add(
                            "the %s was detached until %d, and not %d"
                                    .formatted(held, endMillis, dueMillis));
                }
            }
        }
    }

    /** Takes a hold from its session and gives it to a call. Returns false if there is none. */
    boolean becameKey(LockName lock, long session, long token, long call, long position) {
        List<LoggedHold> open = holding.getOrDefault(lock.value(), List.of());
        for (int i = 0; i < open.size(); i++) {
            LoggedHold held = open.get(i);
            if (held.token() == token
                    && held.session() == session
                    && claims(session).remove(held.number()) != null) {
                detachedAt.put(held.claim(), position);
                open.set(i, held.ofCall(call));
                return true;
            }
        }
        return false;
    }

    /** Lets a hold end at that time, unless it ends earlier anyway. */
    void forceEnd(LoggedHold hold, long endMillis) {
        forcedEnds.merge(hold.claim(), endMillis, Math::min);
        Reservation reservation = reservations.of(hold.lock());
        if (reservation != null && endMillis < reservation.endMillis()) {
            reservations.put(hold.lock(), reservation.token(), endMillis);
        }
    }

    List<LoggedHold> open(LockName lock) {
        return List.copyOf(holding.getOrDefault(lock.value(), List.of()));
    }

    Stream<String> heldNames() {
        return holding.keySet().stream();
    }

    /** Returns each name once for each of its waiters. */
    Stream<String> awaitedNames() {
        return waiting.values().stream().flatMap(wait -> wait.locks().stream());
    }

    /** Sets the end of a hold that has no session. */
    void reserve(LockName lock, long token, long endMillis) {
        reservations.put(lock.value(), token, endMillis);
    }

    boolean isReserved(LockName lock, long token) {
        Reservation reservation = reservations.of(lock.value());
        return reservation != null && reservation.token() == token;
    }

    /** Ends the reservation of a lock if its time is over. */
    void expireReservation(LockName lock, long position) {
        Reservation reservation = reservations.of(lock.value());
        if (reservation != null && reservation.endMillis() <= clockMillis) {
            boolean isForced =
                    open(lock).stream().anyMatch(held -> forcedEnds.containsKey(held.claim()));
            endReservation(lock, position, isForced ? EndReason.FORCED : EndReason.MAX_HOLD);
            if (isFormat6()) {
                deferrals.changed(1, position);
            }
        }
    }

    /** Ends the reservation of a lock, if it has one. */
    void endReservation(LockName lock, long position, EndReason how) {
        if (reservations.of(lock.value()) != null) {
            reservations.remove(lock.value());
            end(lock.value(), held -> true, position, how);
        }
    }

    /** Ends a reservation, and starts the hold of the claim that takes it up. */
    void takenUp(Claim claim, long detached, long token, long position) {
        Reservation reservation = reservations.of(claim.name().value());
        if (reservation == null
                || reservation.token() != detached
                || reservation.endMillis() <= clockMillis) {
            anomalies.add(
                    "the hold of %s with token %d was taken up at %d, but is not reserved"
                            .formatted(claim.name().value(), detached, position));
        } else if (isFormat6()) {
            reservations.takenUp(claim, reservation);
        }
        endReservation(claim.name(), position, EndReason.TAKEN_UP);
        granted(claim, token, position);
    }

    /** Ends the wait or hold of an acquire, if it still exists. */
    void cancelled(long session, long number, long position) {
        endClaim(session, number, position, EndReason.CANCELLED);
    }

    /** Ends all holds and waits of a session. */
    void sessionEnded(long session, long position, EndReason how) {
        for (long number : List.copyOf(claims(session).keySet())) {
            endClaim(session, number, position, how);
        }
        claims.remove(session);
    }

    private void endClaim(long session, long number, long position, EndReason how) {
        Claim claim = claims(session).get(number);
        if (claim != null && endWait(session, number, position, how) == null) {
            end(claim.name().value(), held -> held.claim().equals(claim), position, how);
        }
    }

    private void end(String lock, Predicate<LoggedHold> which, long position, EndReason how) {
        for (LoggedHold each :
                holding.getOrDefault(lock, List.of()).stream().filter(which).toList()) {
            for (String name : each.locks()) {
                List<LoggedHold> held = holding.getOrDefault(name, List.of());
                held.remove(each);
                if (held.isEmpty()) {
                    holding.remove(name);
                }
            }
            claims(each.session()).remove(each.number());
            forcedEnds.remove(each.claim());
            holds.add(each.endedAt(position, how));
            Reservation next = reservations.ended(each, how, clockMillis);
            if (next != null) {
                holding.computeIfAbsent(lock, any -> new ArrayList<>(1))
                        .add(LoggedHold.reservation(each.claim().name(), next.token(), position));
            }
        }
    }

    private @Nullable LoggedWait endWait(long session, long number, long position, EndReason how) {
        LoggedWait wait = waiting.remove(new Asker(session, number));
        if (wait != null) {
            claims(session).remove(number);
            upgrades.remove(wait.claim());
            waits.add(wait.endedAt(position, how));
        }
        return wait;
    }

    private Map<Long, Claim> claims(long session) {
        return claims.computeIfAbsent(session, id -> new TreeMap<>());
    }

    /** Returns all holds, including open ones. */
    List<LoggedHold> holds() {
        List<LoggedHold> all = new ArrayList<>(holds);
        holding.values().stream().flatMap(List::stream).distinct().forEach(all::add);
        return all;
    }

    /** Returns all waits, including open ones. */
    List<LoggedWait> waits() {
        List<LoggedWait> all = new ArrayList<>(waits);
        all.addAll(waiting.values());
        return all;
    }

    Sharing sharing() {
        return sharing;
    }

    Deferrals deferrals() {
        return deferrals;
    }

    /** Returns the positions at which holds were detached. */
    Map<Claim, Long> detachedAt() {
        return detachedAt;
    }

    long format6At() {
        return format6At;
    }

    void anomaly(String description) {
        anomalies.add(description);
    }

    /** Returns descriptions of outcomes that are impossible for a lock. */
    List<String> anomalies() {
        return List.copyOf(anomalies);
    }
}
