package io.raftlock.chaos.ledger;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Tracks latches and resized semaphores during a replay, until they are deleted or expire. */
final class StoredTracker {
    private final HoldTracker holds;
    private final Sharing sharing;

    /** The end of the lifetime of each latch and resized semaphore that has one. */
    private final Map<LockName, Long> latchEnds = new HashMap<>();

    private final Map<LockName, Long> resizeEnds = new HashMap<>();
    private final Set<LockName> resized = new HashSet<>();

    /** Semaphores that have been in use since their resized number was deleted. */
    private final Set<LockName> inherited = new HashSet<>();

    // What the current command has done.
    private final Set<LockName> deletedLatches = new HashSet<>();
    private final Set<LockName> shrunk = new HashSet<>();
    private final Set<LockName> admitted = new HashSet<>();

    StoredTracker(HoldTracker holds) {
        this.holds = holds;
        sharing = holds.sharing();
    }

    void beginCommand() {
        deletedLatches.clear();
        shrunk.clear();
        admitted.clear();
    }

    /** Whether the current command has deleted the latch. */
    boolean hasDeleted(LockName latch) {
        return deletedLatches.contains(latch);
    }

    /** Returns the semaphores in use that have lost permits by the current command. */
    Set<LockName> shrunk() {
        return shrunk;
    }

    /** Notes that the current command may have granted waiters under the number in force. */
    void admitted(LockName name) {
        admitted.add(name);
    }

    /** Notes a new claim. An inherited number of permits counts only while it stays in use. */
    void claimed(LockName name, long position) {
        if (inherited.contains(name) && holds.oldestClaim(name) == null) {
            inherited.remove(name);
            sharing.resize(name, Sharing.AS_DECLARED, position);
        }
    }

    void resized(Request.ResizeSemaphore resize, long position) {
        resized.add(resize.name());
        inherited.remove(resize.name());
        setLifetime(resizeEnds, resize.name(), resize.lifetimeMillis());
        setPermits(resize.name(), resize.permits(), position);
    }

    private void setPermits(LockName name, int permits, long position) {
        Claim oldest = holds.oldestClaim(name);
        if (oldest != null) {
            int before = sharing.limit(oldest, position);
            if (permits < before) {
                shrunk.add(name);
            }
            if (admitted.contains(name)) {
                sharing.grantedUnder(name, before, position);
            }
        }
        sharing.resize(name, permits, position);
        admitted.add(name);
    }

    /**
     * Notes that a latch was counted down or read.
     *
     * @param remaining of its count, according to the state machine
     */
    void countedDown(Request.CountDown down, int remaining, long position) {
        int left = sharing.countDown(down, position);
        if (left != remaining) {
            holds.anomaly(
                    "%d remained of the count of %s at %d, and not %d"
                            .formatted(remaining, down.name().value(), position, left));
        }
        if (down.by() > 0) {
            setLifetime(latchEnds, down.name(), down.lifetimeMillis());
        }
    }

    private void setLifetime(Map<LockName, Long> ends, LockName name, long lifetimeMillis) {
        if (lifetimeMillis != 0) {
            ends.put(name, holds.clockMillis() + lifetimeMillis);
        }
    }

    void deleteLatch(LockName name, long position) {
        latchEnds.remove(name);
        deletedLatches.add(name);
        sharing.deleteLatch(name, position);
    }

    /** A semaphore that is in use goes on with the number that its oldest claim declares. */
    void deleteResize(LockName name, long position) {
        if (!resized.remove(name)) {
            return;
        }
        resizeEnds.remove(name);
        Claim oldest = holds.oldestClaim(name);
        if (oldest != null && oldest.lock().mode().kind() == LockMode.Kind.SEMAPHORE) {
            inherited.add(name);
            setPermits(name, oldest.lock().mode().limit(), position);
        } else {
            sharing.resize(name, Sharing.AS_DECLARED, position);
        }
    }

    /** Ends what is stored under the name if its lifetime is over. */
    void expire(LockName name, long position) {
        if (latchEnds.getOrDefault(name, Long.MAX_VALUE) <= holds.clockMillis()) {
            deleteLatch(name, position);
        }
        if (resizeEnds.getOrDefault(name, Long.MAX_VALUE) <= holds.clockMillis()) {
            deleteResize(name, position);
        }
    }

    void expireAll(long position) {
        Set<LockName> names = new LinkedHashSet<>(latchEnds.keySet());
        names.addAll(resizeEnds.keySet());
        names.forEach(name -> expire(name, position));
    }
}
