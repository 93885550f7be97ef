package io.raftlock.redisson;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.HoldMode;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockUser;
import io.raftlock.client.SessionExpiredException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;

/** A mutex, or one half of a read-write lock, on raft-lock. */
final class SingleLock {
    private static final long FREE = -2;

    /** How long even a try waits for an acquire of the same owner, which it would then reenter. */
    private static final long OWN_ATTEMPT_MILLIS = 200;

    private final LockSession session;
    final String name;
    private final Mode mode;

    /** This object's last lease, with which Redisson restarts a hold after an inner release. */
    private volatile long restartMillis;

    SingleLock(LockSession session, String name, Mode mode) {
        this.session = session;
        this.name = name;
        this.mode = mode;
        restartMillis = session.watchdogMillis;
    }

    private Optional<Hold> holdOf(long owner) {
        return Optional.ofNullable(session.holds.get(new Hold.Key(name, mode, owner)));
    }

    boolean acquire(long owner, Wait wait, long leaseMillis) throws InterruptedException {
        Hold.Key key = new Hold.Key(name, mode, owner);
        CountDownLatch own = new CountDownLatch(1);
        for (CountDownLatch other; (other = session.attempts.putIfAbsent(key, own)) != null; ) {
            if (!other.await(Math.max(wait.leftMillis(), OWN_ATTEMPT_MILLIS), MILLISECONDS)) {
                return false;
            }
        }
        try {
            do {
                if (holdOf(owner).filter(hold -> hold.enter(leaseMillis)).isPresent()
                        || begin(key, wait, leaseMillis)) {
                    return rememberLease(leaseMillis);
                }
            } while (!wait.isOver());
            return false;
        } finally {
            session.attempts.remove(key);
            own.countDown();
        }
    }

    private boolean begin(Hold.Key key, Wait wait, long leaseMillis) throws InterruptedException {
        AcquireOptions options = optionsFor(key.owner());
        AcquireOptions limited = Hold.withLimit(options, key, leaseMillis, session);
        DistributedLock lock = mode.lockOf(session.client, name);
        try {
            Optional<LockGrant> grant =
                    wait.isEndless()
                            ? Optional.of(lock.acquire(limited))
                            : lock.tryAcquire(Duration.ofMillis(wait.leftMillis()), limited);
            return grant.isPresent()
                    && new Hold(session, key, options, grant.get()).begin(leaseMillis);
        } catch (SessionExpiredException | LockLostException heldNothing) {
            return false;
        } catch (CancellationException interrupted) {
            Thread.interrupted();
            throw new InterruptedException();
        }
    }

    /** As in Redisson, a writer may read, but a reader that wants to write waits for itself. */
    private AcquireOptions optionsFor(long owner) {
        Hold writer =
                mode == Mode.READ ? session.holds.get(new Hold.Key(name, Mode.WRITE, owner)) : null;
        if (writer != null) {
            return writer.options;
        }
        return mode == Mode.WRITE
                ? AcquireOptions.defaults().owner(UUID.randomUUID().toString())
                : AcquireOptions.defaults();
    }

    private boolean rememberLease(long leaseMillis) {
        if (leaseMillis != Hold.WATCHDOG) {
            restartMillis = leaseMillis;
        }
        return true;
    }

    boolean setLease(long owner, long leaseMillis) {
        return holdOf(owner).filter(hold -> hold.setLease(leaseMillis)).isPresent()
                && rememberLease(leaseMillis);
    }

    void release(long owner) {
        boolean wasHeld = holdOf(owner).filter(hold -> hold.leave(restartMillis)).isPresent();
        if (holdOf(owner).isEmpty()) {
            restartMillis = session.watchdogMillis;
        }
        if (!wasHeld) {
            throw notHeld(owner);
        }
    }

    private IllegalMonitorStateException notHeld(long owner) {
        return new IllegalMonitorStateException(
                "thread-id %s does not hold the lock \"%s\": its lease has ended, or it is not the owner"
                        .formatted(owner, name));
    }

    int holdCount(long owner) {
        return holdOf(owner).map(Hold::count).orElse(0);
    }

    /** Never returns another holder's token, which would pass the guards. */
    long token(long owner) {
        return holdOf(owner).orElseThrow(() -> notHeld(owner)).token();
    }

    boolean isLocked() {
        LockDetails lock = session.client.details(name).orElse(null);
        return lock != null
                && switch (mode) {
                    case MUTEX -> lock.holderCount() > 0;
                    case READ -> has(lock, HoldMode.SHARED);
                    case WRITE -> has(lock, HoldMode.EXCLUSIVE);
                };
    }

    private static boolean has(LockDetails lock, HoldMode wanted) {
        return lock.holders().stream().anyMatch(holder -> lock.modeOf(holder) == wanted);
    }

    long timeToLiveMillis() {
        return session.client.details(name).stream()
                .flatMap(lock -> lock.holders().stream())
                .mapToLong(this::leftMillis)
                .max()
                .orElse(FREE);
    }

    private long leftMillis(LockUser holder) {
        long millis = holder.left().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        return holder.session().isEmpty()
                ? millis
                : Math.min((long) (millis / Hold.LIMIT_PER_LEASE), session.watchdogMillis);
    }

    /** As in Redisson, only the write lock frees a lock with a writer, and then all of it. */
    boolean forceRelease() {
        LockDetails lock = session.client.details(name).orElse(null);
        if (lock == null
                || (mode != Mode.MUTEX && has(lock, HoldMode.EXCLUSIVE) != (mode == Mode.WRITE))) {
            return false;
        }
        List<Hold> own =
                session.holds.entrySet().stream()
                        .filter(each -> each.getKey().name().equals(name))
                        .map(Map.Entry::getValue)
                        .filter(hold -> hold.count() > 0)
                        .toList();
        if (own.size() < lock.holderCount()) {
            throw new UnsupportedOperationException(
                    "the lock \"%s\" is held by another client, which forceUnlock cannot free on raft-lock: use \"raft-lock release --force\""
                            .formatted(name));
        }
        return own.stream().map(Hold::release).reduce(false, Boolean::logicalOr);
    }
}
