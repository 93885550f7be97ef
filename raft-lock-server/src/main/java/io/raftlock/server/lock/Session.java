package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.RequestIds;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An open session of a client. Whatever it holds or waits for ends with it. */
final class Session {
    private static final LockRequest PLACEHOLDER_LOCK =
            new LockRequest(new LockName("any"), 0, 0, "");
    private static final Comparator<Claim> BY_NUMBER =
            (one, other) -> Long.compare(one.number(), other.number());

    private final SessionId id;
    private final SessionSecret secret;
    private final long ttlMillis;
    private final ClientMetadata metadata;
    private final long user;
    private final AnsweredRequests requests;
    private final SessionRecalls recalls = new SessionRecalls();

    /** The client's quota usage, shared by all its sessions. */
    private final Usage usage;

    private final BlockedOwners blockedOwners;

    /** The log position of the session's last command. */
    private long lastCommand;

    /**
     * The cluster time at which the TTL ends, according to a {@link Command.CheckpointTtl}; 0
     * without a checkpoint.
     */
    private long deadlineMillis;

    /**
     * The holds by request number. This and {@link #waits} are sets rather than maps, because a
     * boxed key would add 24 bytes to each of millions of claims.
     */
    private final TreeSet<Claim> holds = new TreeSet<>(BY_NUMBER);

    private final TreeSet<Claim> waits = new TreeSet<>(BY_NUMBER);
    private final HoldsByOwner holdsByOwner = new HoldsByOwner(holds);

    /**
     * How many of the holds and waits are {@linkplain Claim#isProxy proxies}, which act for a queue
     * of callers inside the client.
     */
    private int proxyCount;

    private int semaphoreHoldCount;

    private @Nullable Ending ending;

    Session(
            SessionId id,
            LogPosition position,
            Command.OpenSession open,
            Usage usage,
            BlockedOwners blockedOwners) {
        this.blockedOwners = blockedOwners;
        this.usage = usage;
        this.id = id;
        secret = open.secret();
        ttlMillis = open.ttlMillis();
        metadata = open.metadata();
        user = open.user();
        requests = new AnsweredRequests();
        lastCommand = position.value();
    }

    Session(SessionRecord saved, Usage usage, BlockedOwners blockedOwners) {
        this.blockedOwners = blockedOwners;
        this.usage = usage;
        saved.recalls().forEach(recalls::put);
        id = saved.id();
        secret = saved.secret();
        ttlMillis = saved.ttlMillis();
        metadata = saved.metadata();
        user = saved.user();
        requests = new AnsweredRequests(saved);
        lastCommand = saved.lastCommand();
        deadlineMillis = saved.deadlineMillis();
        ending = saved.ending();
    }

    SessionId id() {
        return id;
    }

    ClientMetadata metadata() {
        return metadata;
    }

    /** Returns the id of the user that opened the session. */
    long user() {
        return user;
    }

    /** Returns the name of the user that opened the session, even if it has been removed. */
    String userName(Access access) {
        return access.nameOf(user, ending);
    }

    /** Returns the session's mark if an operator is ending it, or else null. */
    @Nullable Ending ending() {
        return ending;
    }

    boolean isEnding() {
        return ending != null;
    }

    /** Returns the deadline of an ending session, or 0 if it has none. */
    long endMillis() {
        return ending == null ? 0 : ending.deadlineMillis();
    }

    /** For {@link Sessions#setEnding}, which indexes the deadline. */
    void setEnding(Ending newEnding) {
        ending = newEnding;
    }

    SessionSecret secret() {
        return secret;
    }

    long ttlMillis() {
        return ttlMillis;
    }

    AnsweredRequests requests() {
        return requests;
    }

    SessionRecalls recalls() {
        return recalls;
    }

    Usage usage() {
        return usage;
    }

    long lastCommand() {
        return lastCommand;
    }

    /**
     * Records a command and discards any TTL checkpoint, since a command proves that the session is
     * alive.
     */
    void touch(LogPosition position) {
        lastCommand = position.value();
        deadlineMillis = 0;
    }

    boolean hasCheckpoint() {
        return deadlineMillis != 0;
    }

    void checkpoint(long deadlineMillis) {
        this.deadlineMillis = deadlineMillis;
    }

    @Nullable Claim claim(long number) {
        Claim hold = find(holds, number);
        return hold == null ? find(waits, number) : hold;
    }

    /** Whether an acquire with this {@linkplain RequestIds request id} waits or holds. */
    boolean hasClaimWithId(long requestId) {
        Claim first = searchKey(requestId << RequestIds.SHIFT);
        return hasId(holds.ceiling(first), requestId) || hasId(waits.ceiling(first), requestId);
    }

    private static boolean hasId(@Nullable Claim claim, long requestId) {
        return claim != null && RequestIds.of(claim.number()) == requestId;
    }

    boolean isWaiting(long number) {
        return waits.contains(searchKey(number));
    }

    private @Nullable Claim find(NavigableSet<Claim> claims, long number) {
        Claim next = claims.ceiling(searchKey(number));
        return next != null && next.number() == number ? next : null;
    }

    private Claim searchKey(long number) {
        return new Claim(id, number, PLACEHOLDER_LOCK);
    }

    void addHold(Claim claim) {
        Invariant.check(holds.add(claim), "a request must have only one claim");
        holdsByOwner.added(claim);
        semaphoreHoldCount += isOfSemaphore(claim) ? 1 : 0;
        proxyCount += claim.isProxy() ? 1 : 0;
        usage.add(Quota.Resource.LOCKS, claim.lockCount());
        if (!waits.isEmpty()) {
            updateBlocked(claim);
        }
    }

    void removeHold(Claim claim) {
        Invariant.check(holds.remove(claim), "a hold must be known to its session");
        holdsByOwner.removed(claim);
        semaphoreHoldCount -= isOfSemaphore(claim) ? 1 : 0;
        usage.add(Quota.Resource.LOCKS, -claim.lockCount());
        recalls.holdEnded(claim.number());
        proxyCount -= claim.isProxy() ? 1 : 0;
        if (!waits.isEmpty()) {
            updateBlocked(claim);
        }
    }

    void addWait(Claim claim) {
        Invariant.check(waits.add(claim), "a request must have only one claim");
        usage.add(Quota.Resource.LOCKS, claim.lockCount());
        usage.add(Quota.Resource.WAITERS, claim.lockCount());
        proxyCount += claim.isProxy() ? 1 : 0;
        blockedOwners.add(claim);
        updateBlocked(claim);
    }

    void removeWait(Claim claim) {
        Invariant.check(waits.remove(claim), "a wait must be known to its session");
        usage.add(Quota.Resource.LOCKS, -claim.lockCount());
        usage.add(Quota.Resource.WAITERS, -claim.lockCount());
        proxyCount -= claim.isProxy() ? 1 : 0;
        blockedOwners.remove(claim);
        updateBlocked(claim);
    }

    private void updateBlocked(Claim claim) {
        blockedOwners.update(claim.owner(), ownerHoldsAnyLock(claim));
    }

    int waitCount() {
        return waits.size();
    }

    int holdCount() {
        return holds.size();
    }

    /** Whether the claim's owner holds any lock. */
    boolean ownerHoldsAnyLock(Claim claim) {
        return holdsByOwner.hasAny(claim);
    }

    /** Whether the claim's owner may hold permits of a semaphore. */
    boolean ownerMayHoldPermits(Claim claim) {
        return semaphoreHoldCount > 0 && ownerHoldsAnyLock(claim);
    }

    private static boolean isOfSemaphore(Claim claim) {
        return claim.lock().mode().kind() == LockMode.Kind.SEMAPHORE;
    }

    /** Returns a copy of the holds, in request order. */
    List<Claim> holds() {
        return List.copyOf(holds);
    }

    /** Returns a copy of the waits, in request order. */
    List<Claim> waits() {
        return List.copyOf(waits);
    }

    /**
     * Returns up to {@code maxCount} claims: waits before holds, each in the order of the requests.
     */
    List<Claim> claims(int maxCount) {
        return Stream.concat(waits.stream(), holds.stream()).limit(maxCount).toList();
    }

    /** Returns the holds and waits with this number or a higher one. */
    Stream<Claim> claimsFrom(long number) {
        Claim first = searchKey(number);
        return Stream.concat(holds.tailSet(first).stream(), waits.tailSet(first).stream());
    }

    /**
     * Returns the request number above which this session's waits may delay the release of the
     * hold. Normally this is the hold's own number, because the holder can only be blocked in a
     * later request. If the session has {@linkplain Claim#isProxy proxies}, the result is 0,
     * because the holder may be queued in its client behind a proxy that was sent earlier.
     */
    long lowerBoundOfDelayingWaits(Claim hold) {
        return proxyCount > 0 ? 0 : hold.number();
    }

    /** Whether the request's caller is known to hold a lock. */
    boolean callerHoldsAnyLock(Claim request) {
        return request.nestedIn() != 0
                || !request.cachedHoldsInUse().isEmpty()
                || ownerHoldsAnyLock(request);
    }

    /**
     * Whether the request is {@linkplain Claim#nestedIn nested} in the hold, directly or through
     * other holds.
     */
    boolean isNested(Claim request, Grant hold, WorkBudget.Search search) {
        Claim inner = request;
        for (int depth = 0; depth < ProtocolLimits.MAX_LOCKS_IN_SET; depth++) {
            Claim outer = find(holds, inner.nestedIn());
            if (outer == null || !search.step()) {
                return false;
            }
            if (outer.owner().equals(hold.claim().owner())) {
                return true;
            }
            inner = outer;
        }
        return false;
    }

    /** Whether a node opened this session for callers of its Redis port. */
    boolean isRedisSession() {
        return metadata.name().equals(KeyLimits.CLIENT_NAME);
    }

    /** Returns a view of the waits whose request numbers are in the given range. */
    Collection<Claim> waitsBetween(long fromExclusive, long toInclusive) {
        return waits.subSet(searchKey(fromExclusive), false, searchKey(toInclusive), true);
    }

    SessionRecord toRecord() {
        return new SessionRecord(
                id,
                secret,
                ttlMillis,
                metadata,
                user,
                lastCommand,
                deadlineMillis,
                requests.answeredUpTo(),
                requests.copy(),
                recalls.copy(),
                requests.discardedIds(),
                ending);
    }
}
