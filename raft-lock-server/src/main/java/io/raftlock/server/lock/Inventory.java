package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Lists locks and sessions for operators. Each call visits a bounded number of them, because no log
 * entry can be applied during the call.
 *
 * <p>A {@code page} parameter collects the results, and returns false for the first one that does
 * not fit. A <i>party</i> is a holder or a waiter of a lock.
 */
public final class Inventory {
    /** The maximum number of locks or sessions that one call visits. */
    static final int MAX_VISITED = 1_024;

    private final Sessions sessions;
    private final Locks locks;
    private final Access access;
    private final HoldReports reports;
    private final ToLongFunction<Claim> waitingSinceMillis;

    Inventory(Sessions sessions, Locks locks, Access access, HoldReports reports) {
        this(sessions, locks, access, reports, wait -> 0);
    }

    private Inventory(
            Sessions sessions,
            Locks locks,
            Access access,
            HoldReports reports,
            ToLongFunction<Claim> waitingSinceMillis) {
        this.sessions = sessions;
        this.locks = locks;
        this.access = access;
        this.reports = reports;
        this.waitingSinceMillis = waitingSinceMillis;
    }

    /**
     * Returns an inventory that also reports when each wait began, which the state does not record.
     *
     * @param sinceMillis returns a time on the cluster clock, or 0 if it is unknown
     */
    public Inventory withWaitTimes(ToLongFunction<Claim> sinceMillis) {
        return new Inventory(sessions, locks, access, reports, sinceMillis);
    }

    /**
     * Copies the locks whose sequence numbers are greater than {@code sequence} until the array is
     * full, and returns how many were copied. Locks are numbered in the order of their creation;
     * see {@link LockChunks#copyAfter}.
     */
    int copyAfter(long sequence, Lock[] destination) {
        return locks.copyAfter(sequence, destination);
    }

    /**
     * Returns the session's client, or null if that is not enough to describe its holds: the
     * session has ended, or some of them may be being released.
     */
    @Nullable ClientMetadata clientOf(SessionId id) {
        Session session = sessions.find(id);
        return session == null || session.isEnding() || session.recalls().hasPending()
                ? null
                : session.metadata();
    }

    /**
     * Returns the current version of a lock that an earlier scan found, or null if the lock has
     * since been removed or re-created.
     */
    @Nullable Lock current(Lock scannedLock) {
        Lock lock = locks.find(scannedLock.name());
        return lock != null && lock.sequence() == scannedLock.sequence() ? lock : null;
    }

    /** Returns the summary of the lock's {@linkplain #current current version}, if it has one. */
    Optional<LockSummary> currentSummary(Lock scannedLock) {
        Lock lock = current(scannedLock);
        if (lock == null) {
            return Optional.empty();
        }
        Grant hold = lock.oldestGrant();
        return Optional.of(listingRow(lock, hold == null ? List.of() : List.of(party(hold))));
    }

    /** Returns the summary for a listing, with the oldest holder, if any, and no waiters. */
    static LockSummary listingRow(Lock lock, List<LockParty> holder) {
        return new LockSummary(
                lock.name(), lock.kind(), holder, lock.holdCount(), List.of(), lock.waiterCount());
    }

    /**
     * Offers the locks that have waiters to the page until it is full, longest queue first.
     *
     * @param maxParties the maximum number of holders, and of waiters, to include per lock
     * @return whether the listing is complete
     */
    public boolean awaited(
            Predicate<LockName> filter, int maxParties, Predicate<LockSummary> page) {
        Collection<LockName> awaitedLocks = locks.totals().queues().awaitedLocks();
        return awaitedLocks.stream()
                        .limit(MAX_VISITED)
                        .filter(filter)
                        .map(locks::get)
                        .sorted(
                                Comparator.comparingInt(Lock::waiterCount)
                                        .reversed()
                                        .thenComparing(Lock::name))
                        .allMatch(lock -> page.test(summary(lock, maxParties)))
                && awaitedLocks.size() <= MAX_VISITED;
    }

    /**
     * Offers a summary for each wait and hold of a session until the page is full. Each summary
     * includes only that wait or hold.
     *
     * @return whether the listing is complete
     */
    public boolean locksOf(SessionId id, Predicate<LockName> filter, Predicate<LockSummary> page) {
        Session session = sessions.find(id);
        if (session == null) {
            return true;
        }
        int visitedCount = 0;
        for (Claim claim : session.claims(MAX_VISITED + 1)) {
            for (LockName name : claim.names()) {
                visitedCount++;
                if (visitedCount > MAX_VISITED
                        || (filter.test(name)
                                && !page.test(summaryOfClaim(claim, locks.get(name))))) {
                    return false;
                }
            }
        }
        return true;
    }

    private LockSummary summaryOfClaim(Claim claim, Lock lock) {
        Grant hold = lock.grantOf(claim);
        return new LockSummary(
                lock.name(),
                lock.kind(),
                hold == null ? List.of() : List.of(party(hold)),
                lock.holdCount(),
                hold == null ? List.of(waitingParty(claim)) : List.of(),
                lock.waiterCount());
    }

    /** Returns a lock with its first holders and waiters, or empty if it is not in use. */
    public Optional<LockSummary> lock(LockName name, int maxParties) {
        return Optional.ofNullable(locks.find(name)).map(lock -> summary(lock, maxParties));
    }

    /**
     * Offers the stored entries (latches, resized semaphores and reservations) to the page in name
     * order, until it is full. If only some entries of a name fit, the next call repeats all of
     * them.
     *
     * @param afterName the cursor from the previous call, or an empty string
     * @return the next cursor, or empty at the end
     */
    public Optional<String> stored(String afterName, Predicate<StoredEntry> page) {
        String cursor = afterName;
        int visitedCount = 0;
        for (List<StoredEntry> entries : locks.totals().stored().after(afterName)) {
            visitedCount++;
            if (visitedCount > MAX_VISITED || !entries.stream().allMatch(page)) {
                return Optional.of(cursor);
            }
            cursor = entries.get(0).name().value();
        }
        return Optional.empty();
    }

    public int storedCount(StoredEntry.Kind kind) {
        return locks.totals().stored().count(kind);
    }

    /** Returns the total number of permits of a lock, which must be in use. */
    public int permits(LockName name) {
        return locks.get(name).limit();
    }

    private LockSummary summary(Lock lock, int maxParties) {
        List<LockParty> holders = new ArrayList<>();
        for (Grant hold : lock.grants(maxParties)) {
            holders.add(party(hold));
        }
        List<LockParty> waiters = new ArrayList<>();
        for (Claim waiter : lock.waiters(maxParties)) {
            waiters.add(waitingParty(waiter));
        }
        return new LockSummary(
                lock.name(), lock.kind(), holders, lock.holdCount(), waiters, lock.waiterCount());
    }

    private LockParty waitingParty(Claim wait) {
        // Describe the wait as a hold without a token or a deadline.
        return party(
                new Grant(wait, 0, waitingSinceMillis.applyAsLong(wait), 0),
                sessions.client(wait.session()));
    }

    /** Describes a current hold. */
    public LockParty party(Grant hold) {
        LockParty party = party(hold, sessions.client(hold.claim().session()));
        return reports.isBeingReleased(hold) ? party.beingReleased(forcedEndMillis(hold)) : party;
    }

    /** Returns the earliest of the hold's deadlines, with an estimate for one that is pending. */
    private long forcedEndMillis(Grant hold) {
        Session session = sessions.find(hold.claim().session());
        if (session == null) {
            return hold.deadlineMillis();
        }

        Recall recall = session.recalls().forcedRecall(hold.claim().number());
        return LongStream.of(
                        hold.deadlineMillis(),
                        session.endMillis(),
                        recall == null || hold.isCached() ? 0 : recall.deadlineMillis())
                .filter(millis -> millis != 0)
                .min()
                .orElse(0);
    }

    static LockParty party(Grant hold, ClientMetadata client) {
        Claim claim = hold.claim();
        return new LockParty(
                hold.token(),
                claim.session(),
                client,
                claim.lock().metadata(),
                claim.lock().mode().permits(),
                hold.sinceMillis(),
                hold.deadlineMillis(),
                hold.lastToken());
    }

    /**
     * Offers the next sessions to the page, oldest first, until the page is full.
     *
     * @param afterId the cursor from the previous call, or 0
     * @param silentMillis returns how long a session has been silent, which the state does not
     *     record
     * @return the next cursor, or empty at the end
     */
    public OptionalLong sessions(
            long afterId, Function<SessionId, Long> silentMillis, Predicate<SessionSummary> page) {
        long cursor = afterId;
        int visitedCount = 0;
        for (Session session : sessions.after(new SessionId(afterId))) {
            SessionSummary summary =
                    new SessionSummary(
                            session.id(),
                            session.metadata(),
                            session.userName(access),
                            session.ttlMillis(),
                            silentMillis.apply(session.id()),
                            session.holdCount(),
                            session.waitCount(),
                            session.isEnding());
            visitedCount++;
            if (visitedCount > MAX_VISITED || !page.test(summary)) {
                return OptionalLong.of(cursor);
            }
            cursor = session.id().value();
        }
        return OptionalLong.empty();
    }
}
