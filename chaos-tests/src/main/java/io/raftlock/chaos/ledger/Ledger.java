package io.raftlock.chaos.ledger;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Outcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The committed log of a run, merged from the journals of all nodes, and its effects according to a
 * clean state machine. Does not depend on answers of nodes. Immutable.
 *
 * <p>An index that no journal has counts as an entry without commands, such as the first one of a
 * leader's term. If all nodes lost a command, the journals do not show it. Then a digest differs,
 * or the log does not explain an answer.
 */
public final class Ledger {
    private final LedgerProblems problems;
    private final ClockHistory clock;
    private final NavigableMap<Long, Long> terms;
    private final Map<Long, String> digests;
    private final Map<Long, SessionLife> sessions;
    private final List<String> anomalies;
    private final Sharing sharing;
    private final Deferrals deferrals;
    private final Map<Claim, Long> detachedAt;
    private final long format6At;
    private final int format;
    private final CachedHolds cached;
    private final List<KeyChange> keyChanges;
    private final long blockedByKeys;
    private final List<LoggedForce> forces;
    private final Map<Hold, List<LoggedForce>> forcesByHold = new HashMap<>();
    private final QuotaTracker quotas;
    private final Set<Long> anonymousSessions;
    private final long records;

    private final Map<String, List<LoggedHold>> holdsByLock = new TreeMap<>();
    private final Map<Long, List<LoggedHold>> holdsByCall = new HashMap<>();
    private final Map<String, List<LoggedWait>> waitsByLock = new TreeMap<>();
    private final Map<String, List<LoggedHold>> earlyHoldsByLock = new TreeMap<>();
    private final List<NumberedCommand> requests;
    private final Map<Long, List<NumberedCommand>> acquiresByCall = new HashMap<>();
    private final Map<Hold, List<NumberedCommand>> releases = new HashMap<>();
    private final Map<Hold, LoggedHold> holdsByToken = new HashMap<>();
    private final Set<String> sharedLocks = new HashSet<>();
    private final Set<String> locksInSets = new HashSet<>();
    private final Set<String> reservedLocks = new HashSet<>();
    private final Set<Long> oversizedCalls = new HashSet<>();

    /** All names of a set by one of them, since a release names only one. */
    private final Map<Hold, String> sets = new HashMap<>();

    private record Hold(String lock, long token) {}

    private Ledger(Replay replay, LedgerProblems problems, long records) {
        this.problems = problems;
        this.records = records;
        clock = replay.clock();
        terms = replay.terms();
        cached = replay.cached();
        anonymousSessions = replay.anonymousSessions();
        quotas = replay.quotas();
        forces = replay.forces().forces();
        forces.forEach(force -> add(forcesByHold, new Hold(force.lock(), force.token()), force));
        keyChanges = replay.keys().changes();
        blockedByKeys = replay.keys().javaBlocked();
        digests = replay.digests();
        sessions = replay.sessions();
        anomalies = replay.holds().anomalies();
        sharing = replay.holds().sharing();
        deferrals = replay.holds().deferrals();
        detachedAt = replay.holds().detachedAt();
        format6At = replay.holds().format6At();
        format = replay.format();
        requests = replay.requests();
        replay.holds().holds().stream()
                .sorted(Comparator.comparingLong(LoggedHold::granted))
                .forEach(this::index);
        replay.holds().waits().stream()
                .sorted(Comparator.comparingLong(LoggedWait::enqueued))
                .forEach(this::index);
        requests.forEach(this::index);
    }

    /**
     * Merges and replays all journals.
     *
     * @param digestsWanted indexes at which to keep a digest of the state
     */
    public static Ledger of(List<? extends JournalSource> journals, Set<Long> digestsWanted) {
        LedgerProblems problems = new LedgerProblems();
        JournalMerge merge = new JournalMerge(journals, problems);
        Replay replay = new Replay(problems, Set.copyOf(digestsWanted));
        boolean readable = true;
        while (merge.hasNext()) {
            JournalSource.Recorded next = merge.next();
            readable = readable && replay.apply(next);
        }
        return new Ledger(replay, problems, merge.records());
    }

    private void index(LoggedHold held) {
        held.locks().forEach(lock -> add(holdsByLock, lock, held));
        if (held.isReservation()) {
            reservedLocks.add(held.lock());
            return;
        }
        noteKind(held);
        if (held.claim().lock().isSet()) {
            held.locks().forEach(lock -> sets.put(new Hold(lock, held.token()), held.lock()));
        }
        holdsByToken.put(new Hold(held.lock(), held.token()), held);
        if (held.call() != 0) {
            add(holdsByCall, held.call(), held);
        }
    }

    private void index(LoggedWait wait) {
        wait.locks().forEach(lock -> add(waitsByLock, lock, wait));
        noteKind(wait);
        if (wait.how() == EndReason.OVERSIZED) {
            oversizedCalls.add(wait.call());
        }
        LoggedHold early = wait.asEarlyHold();
        if (early != null) {
            add(earlyHoldsByLock, early.lock(), early);
            holdsByToken.putIfAbsent(new Hold(early.lock(), early.token()), early);
            if (early.how() == EndReason.RELEASED && early.call() != 0) {
                add(holdsByCall, early.call(), early);
            }
        }
    }

    private void noteKind(LoggedClaim claim) {
        if (claim.isShared()) {
            sharedLocks.add(claim.lock());
        }
        if (claim.claim().lock().isSet()) {
            locksInSets.addAll(claim.locks());
        }
    }

    private void index(NumberedCommand request) {
        if (request.command().request() instanceof Request.Release release) {
            Hold named = new Hold(release.name().value(), release.token());
            add(releases, new Hold(sets.getOrDefault(named, named.lock), named.token), request);
        } else if (request.call() != 0) {
            add(acquiresByCall, request.call(), request);
            if (request.applications().stream().anyMatch(each -> isOversized(each.outcome()))) {
                oversizedCalls.add(request.call());
            }
        }
    }

    private static boolean isOversized(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.TOO_MANY_PERMITS;
    }

    private static <K, V> void add(Map<K, List<V>> lists, K key, V value) {
        lists.computeIfAbsent(key, none -> new ArrayList<>(1)).add(value);
    }

    // -- the journals themselves

    /** Returns the first differences between journals. */
    public List<EntryMismatch> disagreements() {
        return problems.disagreements();
    }

    /** Returns descriptions of decreasing indexes and terms. */
    public List<String> disorder() {
        return problems.disorder();
    }

    /** Returns why a part of the log could not be replayed, or empty. */
    public List<String> unreadable() {
        return problems.unreadable();
    }

    /** Returns descriptions of outcomes of the replay that are impossible for a lock. */
    public List<String> anomalies() {
        return anomalies;
    }

    /** Returns the number of records in all journals. */
    public long records() {
        return records;
    }

    /** Returns the number of entries in the merged log. */
    public long entries() {
        return clock.size();
    }

    /** Returns the format that the log has reached at its end. */
    public int format() {
        return format;
    }

    /** Returns the highest index that was replayed, or 0. */
    public long lastIndex() {
        return clock.lastIndex();
    }

    /**
     * Returns the digest of the state at an index, if it was requested and the log has that index.
     */
    public Optional<String> digestAt(long index) {
        return Optional.ofNullable(digests.get(index));
    }

    /** Returns the term of the entry at a position. */
    public long termAt(long position) {
        return Objects.requireNonNull(terms.floorEntry(new LogPosition(position).index()))
                .getValue();
    }

    /** Returns the cluster clock at a position, in milliseconds. */
    public long clockMillis(long position) {
        return clock.at(new LogPosition(position).index());
    }

    // -- effects of the log

    /** Returns the holds of each lock, in the order in which they were granted. */
    public Map<String, List<LoggedHold>> holds() {
        return holdsByLock;
    }

    /**
     * Returns the holds of each lock that the log has only as waits with a ticket. Those that ended
     * with their session were holds only if their callers say so. Each begins and ends at the end
     * of its wait.
     */
    public Map<String, List<LoggedHold>> earlyHolds() {
        return earlyHoldsByLock;
    }

    /** Returns the rules for who could hold a lock at each position. */
    public Sharing sharing() {
        return sharing;
    }

    /** Returns where grants may have been left to later entries. */
    public Deferrals deferrals() {
        return deferrals;
    }

    /** Returns the position from which the rules of format 6 apply, or {@code Long.MAX_VALUE}. */
    public long format6At() {
        return format6At;
    }

    /** Returns the position at which a claim's hold was detached, or {@code Long.MAX_VALUE}. */
    public long detachedAt(Claim claim) {
        return detachedAt.getOrDefault(claim, Long.MAX_VALUE);
    }

    /** Whether a call was refused for asking for too many permits, at once or while it waited. */
    public boolean isOversized(long call) {
        return oversizedCalls.contains(call);
    }

    /**
     * Whether the lock was taken exactly while a call held it, so that answers alone explain it.
     */
    public boolean isSimpleMutex(String lock) {
        return isPlain(lock) && !isCached(lock) && !reservedLocks.contains(lock);
    }

    /** Whether the lock was no mutex at any time. */
    public boolean isShared(String lock) {
        return sharedLocks.contains(lock);
    }

    /** Whether each hold of the lock was that of a single mutex. */
    public boolean isPlain(String lock) {
        return !isShared(lock) && !isInSets(lock);
    }

    /** Whether the lock was acquired together with others at any time. */
    public boolean isInSets(String lock) {
        return locksInSets.contains(lock);
    }

    /** Returns the hold with a token. Only holds of a shared lock can have the same token. */
    public @Nullable LoggedHold hold(String lock, long token) {
        return holdsByToken.get(new Hold(lock, token));
    }

    /** Returns the hold that got a token, with its grant or to spare. */
    public @Nullable LoggedHold holdCovering(String lock, long token) {
        return hold(lock, cached.grantedToken(lock, token));
    }

    /**
     * Whether the lock was to stay with a client at any time. Then the log lacks some of its uses.
     */
    public boolean isCached(String lock) {
        return cached.include(lock);
    }

    /** Returns the last position of the entry that recalled a hold, or empty if none did. */
    public Optional<Long> recalled(LoggedHold hold) {
        return cached.recalled(hold);
    }

    /** Returns the holds of a call. A correct cluster grants at most one. */
    public List<LoggedHold> holdsOf(long call) {
        return holdsByCall.getOrDefault(call, List.of());
    }

    /** Returns the changes of Redis keys, in the order of the log. */
    public List<KeyChange> keyChanges() {
        return keyChanges;
    }

    /** Returns how many acquires of Java clients found a Redis key. */
    public long blockedByKeys() {
        return blockedByKeys;
    }

    /** Returns the forced releases that found a hold, in the order of the log. */
    public List<LoggedForce> forces() {
        return forces;
    }

    /** Returns the forced releases of a hold. */
    public List<LoggedForce> forcesOf(LoggedHold hold) {
        return forcesByHold.getOrDefault(new Hold(hold.lock(), hold.token()), List.of());
    }

    public QuotaTracker quotas() {
        return quotas;
    }

    /** Returns the waits for each lock, in the order in which they began. */
    public Map<String, List<LoggedWait>> waits() {
        return waitsByLock;
    }

    /** Returns the acquire requests of a call: several if one has overtaken a release. */
    public List<NumberedCommand> acquiresOf(long call) {
        return acquiresByCall.getOrDefault(call, List.of());
    }

    /** Returns the requests to release a hold. */
    public List<NumberedCommand> releasesOf(String lock, long token) {
        return releases.getOrDefault(new Hold(lock, token), List.of());
    }

    /** Returns all numbered requests, in order of their first position. */
    public List<NumberedCommand> requests() {
        return requests;
    }

    /** Returns the sessions by id, in the order in which they were opened. */
    public Map<Long, SessionLife> sessions() {
        return sessions;
    }

    /** Whether a session belongs to a user. */
    public boolean hasUser(SessionLife session) {
        return !anonymousSessions.contains(session.id());
    }
}
