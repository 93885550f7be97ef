package io.raftlock.redisson;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.TokenStatus;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * One owner's hold of one lock, with its reentrant acquires. The session keeps it for up to the
 * watchdog timeout. For a longer lease, it is detached from the session. Any thread may call; each
 * method is synchronized.
 */
final class Hold {
    /** In place of a lease: the hold lasts while its process is in touch. */
    static final long WATCHDOG = -1;

    /** A time limit cannot be removed, only moved. */
    static final Duration NO_LIMIT = Duration.ofDays(3_650);

    /** The client gives up a hold 1% before its time limit, so that exceeds the lease. */
    static final double LIMIT_PER_LEASE = 1.02;

    record Key(String name, Mode mode, long owner) {}

    private final LockSession session;
    private final Key key;

    /** What the grant was acquired with, apart from its time limit. */
    final AcquireOptions options;

    /** The lease of each acquire that is not released yet, newest first. */
    private final Deque<Long> leases = new ArrayDeque<>();

    private LockGrant grant;
    private @Nullable DetachedHold reservation;
    private boolean hasLimit;

    /** Ends the hold with its lease, just before the time limit. Null under the watchdog. */
    private @Nullable Future<?> expiry;

    private Wait lease = Wait.ofMillis(0);
    private boolean hasEnded;

    /** Takes over a grant that was acquired {@link #withLimit}. */
    Hold(LockSession session, Key key, AcquireOptions options, LockGrant grant) {
        this.session = session;
        this.key = key;
        this.options = options;
        this.grant = grant;
    }

    /**
     * Returns the options with the time limit that the lease needs, if any.
     *
     * @throws UnsupportedOperationException if the lock could be freed before the lease has ended
     */
    static AcquireOptions withLimit(
            AcquireOptions options, Key key, long leaseMillis, LockSession session) {
        if (leaseMillis > session.watchdogMillis && key.mode != Mode.MUTEX) {
            throw new UnsupportedOperationException(
                    "the read-write lock \"%s\" needs a lease of %s ms, but outlasts a holder that is cut off only by lockWatchdogTimeout (%s ms): use a shorter lease or the watchdog, or raise that timeout"
                            .formatted(key.name, leaseMillis, session.watchdogMillis));
        }
        return isLimit(leaseMillis, session) ? options.maxHold(limitFor(leaseMillis)) : options;
    }

    private static boolean isLimit(long millis, LockSession session) {
        return millis != WATCHDOG && millis <= session.watchdogMillis;
    }

    private static Duration limitFor(long millis) {
        return Duration.ofMillis((long) Math.ceil(millis * LIMIT_PER_LEASE));
    }

    /** Counts the first acquire. Like the other changes, returns false if the hold is lost. */
    synchronized boolean begin(long leaseMillis) {
        session.holds.put(key, this);
        leases.push(leaseMillis);
        hasLimit = isLimit(leaseMillis, session);
        return startLease(leaseMillis);
    }

    synchronized boolean enter(long leaseMillis) {
        long millis = key.mode.afterReentry(lease.leftMillis(), leaseMillis);
        boolean isWatched = leaseMillis == WATCHDOG || isWatched();
        return isAlive()
                && keepFor(isWatched ? WATCHDOG : millis)
                && leases.offerFirst(leaseMillis);
    }

    /** Replaces the lease of the last acquire. */
    synchronized boolean setLease(long leaseMillis) {
        leases.pop();
        try {
            return enter(leaseMillis);
        } catch (RuntimeException failure) {
            leases.push(WATCHDOG);
            throw failure;
        }
    }

    /** Takes back one acquire. If others remain, the lease restarts with that time. */
    synchronized boolean leave(long restartMillis) {
        if (leases.size() == 1 || !isAlive()) {
            return release();
        }
        leases.pop();
        long millis =
                key.mode == Mode.READ ? Math.max(lease.leftMillis(), restartMillis) : restartMillis;
        return keepFor(isWatched() ? WATCHDOG : millis);
    }

    /** Takes back all acquires. */
    synchronized boolean release() {
        if (!isAlive() || !takeUp(options)) {
            return false;
        }
        end();
        try {
            grant.close();
            return true;
        } catch (LockLostException lost) {
            return false;
        }
    }

    /** Returns the number of acquires. A detached hold is not told of a loss, so it asks. */
    synchronized int count() {
        if (reservation != null
                && isAlive()
                && session.client.validate(key.name, reservation.token()) != TokenStatus.CURRENT) {
            end();
        }
        return isAlive() ? leases.size() : 0;
    }

    synchronized long token() {
        return grant.token().value();
    }

    private boolean isWatched() {
        return leases.contains(WATCHDOG);
    }

    private boolean keepFor(long millis) {
        AcquireOptions limited = withLimit(options, key, millis, session);
        boolean needsLimit = isLimit(millis, session);
        boolean isLong = millis > session.watchdogMillis;
        if (reservation != null) {
            // The minimum hold keeps the lock if this process fails before it is detached again.
            if (!takeUp(isLong ? options.minHold(Duration.ofMillis(millis)) : limited)) {
                return false;
            }
        } else if (needsLimit || (hasLimit && !isLong)) {
            try {
                grant.extend(needsLimit ? limitFor(millis) : NO_LIMIT);
            } catch (LockLostException lost) {
                return end();
            }
        }
        hasLimit = needsLimit;
        return startLease(millis);
    }

    /** Turns the reservation, if there is one, into a grant. */
    private boolean takeUp(AcquireOptions times) {
        if (reservation != null) {
            Optional<LockGrant> taken =
                    session.client.takeUp(reservation, times.replacingMinHold());
            if (taken.isEmpty()) {
                return end();
            }
            grant = taken.get();
            reservation = null;
        }
        return true;
    }

    private boolean startLease(long millis) {
        cancelExpiry();
        if (millis > session.watchdogMillis) {
            try {
                reservation = grant.detach(Duration.ofMillis(millis));
            } catch (LockLostException lost) {
                return end();
            }
        }
        if (millis != WATCHDOG) {
            lease = Wait.ofMillis(millis);
            expiry = session.schedule(this::isAlive, millis);
        }
        if (reservation == null) {
            session.awaitConfirmation();
        }
        return isAlive();
    }

    /** Ends the hold if its lease has run out, or its grant is lost. */
    private synchronized boolean isAlive() {
        boolean hasExpired = expiry != null && lease.isOver();
        if (!hasEnded && (hasExpired || (reservation == null && !grant.isHeld()))) {
            end();
            if (reservation == null) {
                grant.releaseAsync();
            }
        }
        return !hasEnded;
    }

    private boolean end() {
        hasEnded = true;
        cancelExpiry();
        session.holds.remove(key, this);
        return false;
    }

    private void cancelExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
            expiry = null;
        }
    }
}
