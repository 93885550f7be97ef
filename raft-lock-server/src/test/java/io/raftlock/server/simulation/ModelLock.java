package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One lock of the model: who holds it together, and who is next. */
final class ModelLock {
    private final List<Grant> holds = new ArrayList<>();
    private final List<Claim> queue = new ArrayList<>();
    private final List<Claim> grantedToHolders = new ArrayList<>();
    private long highestToken;

    /** Permits that were set for a semaphore, or 0. */
    private int permitsSet;

    /** What remains of a latch's count; below 0 before it is counted down. */
    private int remaining = -1;

    private boolean hasOpened;

    /** When the latch or the permits that were set are deleted, or 0. */
    private long storedUntilMillis;

    /** Returns the holds as they are at any time, in the order in which they were granted. */
    List<Grant> holds() {
        return Collections.unmodifiableList(holds);
    }

    /** Returns those who wait at any time, the next one first. */
    List<Claim> queue() {
        return Collections.unmodifiableList(queue);
    }

    /** Returns those who hold the lock or wait for it. */
    Stream<Claim> claims() {
        return Stream.concat(holds.stream().map(Grant::claim), queue.stream());
    }

    boolean isUnused() {
        return holds.isEmpty() && queue.isEmpty();
    }

    /** Whether somebody has the lock, or waits for it, as another kind. */
    boolean isUsedOtherThanAs(LockMode.Kind kind) {
        return claims().anyMatch(claim -> claim.lock().mode().kind() != kind);
    }

    boolean isAwaitedAs(LockMode.Kind kind) {
        return !queue.isEmpty() && queue.get(0).lock().mode().kind() == kind;
    }

    // -- the rules

    private boolean fitTogether(List<Claim> claims) {
        LockMode mode = claims.get(0).lock().mode();
        return switch (mode.kind()) {
            case MUTEX -> claims.size() == 1;
            case READ_WRITE ->
                    claims.stream().allMatch(claim -> claim.lock().mode().equals(LockMode.READ))
                            || claims.stream().allMatch(claim -> isSameOwner(claim, claims.get(0)));
            case SEMAPHORE ->
                    claims.stream().mapToInt(claim -> claim.lock().mode().permits()).sum()
                            <= (permitsSet == 0 ? mode.limit() : permitsSet);
            case LATCH -> remaining == 0;
        };
    }

    private boolean hasRoomFor(Claim claim) {
        List<Claim> together = new ArrayList<>(holds.stream().map(Grant::claim).toList());
        together.add(claim);
        return fitTogether(together);
    }

    /** Nobody overtakes those who wait, except an owner that holds the lock already. */
    boolean admits(Claim claim) {
        return hasRoomFor(claim) && (queue.isEmpty() || isHeldByOwnerOf(claim));
    }

    /** Returns why the claim can neither hold the lock nor wait for it. */
    Optional<ErrorCode> objectionTo(Claim claim) {
        LockMode mode = claim.lock().mode();
        if (isUnused()) {
            return Optional.empty();
        }
        LockMode own = (holds.isEmpty() ? queue.get(0) : holds.get(0).claim()).lock().mode();
        if (mode.kind() != own.kind() || mode.limit() != own.limit()) {
            return Optional.of(ErrorCode.WRONG_KIND);
        }
        // The reader of a read-write lock can be its writer as well.
        boolean holdsLikeThis =
                holds.stream()
                        .map(Grant::claim)
                        .filter(held -> belongsToOwnerOf(held, claim))
                        .anyMatch(
                                held ->
                                        mode.kind() != LockMode.Kind.READ_WRITE
                                                || held.lock().mode().equals(mode));
        if (holdsLikeThis || queue.stream().anyMatch(waiter -> isSameOwner(waiter, claim))) {
            return Optional.of(ErrorCode.ALREADY_HELD);
        }
        return isHeldByOwnerOf(claim) && isUpgradeWaiting() && mode.equals(LockMode.WRITE)
                ? Optional.of(ErrorCode.UPGRADE_NOT_ALLOWED)
                : Optional.empty();
    }

    /** Whether a reader waits to become the writer. It is the next one. */
    private boolean isUpgradeWaiting() {
        return !queue.isEmpty() && isHeldByOwnerOf(queue.get(0));
    }

    /** Whether the claim was an upgrade or a downgrade. */
    boolean wasGrantedToHolder(Claim claim) {
        return grantedToHolders.contains(claim);
    }

    private boolean isHeldByOwnerOf(Claim claim) {
        return holds.stream().anyMatch(hold -> belongsToOwnerOf(hold.claim(), claim));
    }

    /** A cached lock belongs to its client, whichever owner has asked for it. */
    private static boolean belongsToOwnerOf(Claim held, Claim claim) {
        return isSameOwner(held, claim) && !held.lock().terms().isCached();
    }

    private static boolean isSameOwner(Claim one, Claim other) {
        return one.session().equals(other.session()) && one.lock().owner() == other.lock().owner();
    }

    /** Returns the token that a waiter with a ticket would get now. */
    long tokenFor(Claim waiter) {
        return Math.max(waiter.ticket(), highestToken + 1);
    }

    /** Returns the holder and the waiters ahead of the claim. Empty unless it waits. */
    List<Claim> ahead(Claim waiter) {
        return queue.contains(waiter)
                ? claims().takeWhile(claim -> !claim.equals(waiter)).toList()
                : List.of();
    }

    /** Whether the claim holds the lock with this token, or waits and is sure to get it. */
    boolean isDue(Claim claim, long token) {
        return holdOf(claim.session(), claim.number())
                .map(hold -> claim.ticket() == 0 || hold.token() == token)
                .orElseGet(
                        () ->
                                claim.ticket() != 0
                                        && queue.contains(claim)
                                        && tokenFor(claim) == token);
    }

    // -- changes

    void grant(Grant grant) {
        require(hasRoomFor(grant.claim()), "%s beside %s", grant, holds);
        require(
                grant.token() > highestToken
                        || holds.stream().anyMatch(hold -> hold.token() == grant.token()),
                "token %d after %d",
                grant.token(),
                highestToken);
        highestToken = grant.token();
        if (isHeldByOwnerOf(grant.claim())) {
            grantedToHolders.add(grant.claim());
        }
        holds.add(grant);
    }

    void resize(int permits) {
        permitsSet = permits;
    }

    /** Returns what remains. */
    int countDown(int count, int by) {
        int left = Math.max(0, (remaining < 0 ? count : remaining) - by);
        remaining = by > 0 ? left : remaining;
        hasOpened |= left == 0;
        return left;
    }

    /** Whether it has ever been an open latch. */
    boolean hasOpened() {
        return hasOpened;
    }

    boolean isStored() {
        return permitsSet > 0 || remaining >= 0;
    }

    void storeUntil(long millis) {
        storedUntilMillis = millis;
    }

    boolean isStoredPast(long clockMillis) {
        return storedUntilMillis != 0 && storedUntilMillis <= clockMillis;
    }

    void forgetStored() {
        permitsSet = 0;
        remaining = -1;
        storedUntilMillis = 0;
    }

    void replace(Grant before, Grant after) {
        holds.set(holds.indexOf(before), after);
        highestToken = Math.max(highestToken, after.lastToken());
    }

    void end(Grant hold) {
        holds.remove(hold);
    }

    /** Returns the upgrade that depends on this hold. */
    Optional<Claim> upgradeOf(Grant hold) {
        return queue.stream()
                .limit(1)
                .filter(
                        first ->
                                isUpgradeWaiting()
                                        && first.lock().mode().equals(LockMode.WRITE)
                                        && isSameOwner(first, hold.claim()))
                .findAny();
    }

    boolean isOversized(Claim claim) {
        return claim.lock().mode().kind() == LockMode.Kind.SEMAPHORE
                && !fitTogether(List.of(claim));
    }

    /** Returns how many wait now. */
    int enqueue(Claim claim) {
        queue.add(isHeldByOwnerOf(claim) ? 0 : queue.size(), claim);
        return queue.indexOf(claim) + 1;
    }

    boolean dequeue(SessionId session, long number) {
        return queue.removeIf(claim -> claim.session().equals(session) && claim.number() == number);
    }

    void dequeueAll(SessionId session) {
        queue.removeIf(claim -> claim.session().equals(session));
    }

    /** Returns the first one in the queue, if it can have the lock now. */
    Optional<Claim> next() {
        return queue.isEmpty() || !hasRoomFor(queue.get(0))
                ? Optional.empty()
                : Optional.of(queue.get(0));
    }

    Optional<Grant> holdOf(SessionId session, long number) {
        // Without a stream: the simulation asks for each hold after each entry.
        for (Grant hold : holds) {
            if (hold.claim().number() == number && hold.claim().session().equals(session)) {
                return Optional.of(hold);
            }
        }
        return Optional.empty();
    }

    /** Returns the hold of that owner with that token. */
    Optional<Grant> holdOf(SessionId session, long owner, long token) {
        return holds.stream()
                .filter(hold -> hold.claim().session().equals(session))
                .filter(hold -> hold.claim().lock().owner() == owner && hold.token() == token)
                .findFirst();
    }
}
