package io.raftlock.client.internal.session;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Links the read holds of a session to the acquires that upgrade them to write holds. An upgrade
 * must fail if its read hold ends first. Confined to the client's event loop.
 */
final class Upgrades {
    /**
     * The read holds that were acquired with an explicit owner name. Holds owned by a thread need
     * no entry, because the thread's upgrade call already refers to its read hold.
     */
    private final Map<Reader, Hold> namedReaders = new HashMap<>();

    /** The latest upgrade of each read hold, until that hold ends. */
    private final Map<Hold, AcquireCall> upgrades = new HashMap<>();

    private record Reader(LockName name, long owner) {}

    void trackReadHold(AcquireCall call, Hold hold) {
        if (hold.mode().equals(LockMode.READ) && call.options().owner != 0) {
            namedReaders.put(new Reader(hold.name(), hold.owner()), hold);
        }
    }

    /** Links a write acquire to its owner's read hold, if there is one. */
    void trackIfUpgrade(AcquireCall call) {
        if (!call.lock().mode().equals(LockMode.WRITE)) {
            return;
        }
        Hold namedReadHold = namedReaders.get(new Reader(call.name(), call.owner()));
        if (namedReadHold != null && namedReadHold.isHeld()) {
            call.upgrade(namedReadHold);
        }
        Hold readHold = call.readHold();
        if (readHold != null && readHold.isHeld()) {
            // The cluster refuses a second upgrade while the first one waits.
            upgrades.merge(
                    readHold,
                    call,
                    (first, second) -> first.promise().isSettled() ? second : first);
        }
    }

    /** Forgets a hold that has ended, and returns the call that upgrades it, or null. */
    @Nullable AcquireCall onHoldEnded(Hold hold) {
        if (!hold.mode().equals(LockMode.READ)) {
            return null;
        }
        namedReaders.remove(new Reader(hold.name(), hold.owner()), hold);
        return upgrades.remove(hold);
    }
}
