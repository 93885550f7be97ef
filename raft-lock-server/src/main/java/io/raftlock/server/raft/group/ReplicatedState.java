package io.raftlock.server.raft.group;

import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.HoldObserver;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Snapshot;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state machine of this node. Only the apply thread changes it; any thread reads it between two
 * entries.
 *
 * <p>Readers share a lock with the apply thread instead of reading copies: there are few readers
 * (keep-alives of waiting clients, the console), and while none is reading, the lock costs a single
 * uncontended atomic exchange per entry. Readers must be quick.
 */
final class ReplicatedState {
    private final ReentrantLock lock = new ReentrantLock();
    private final Consumer<Membership> onMembershipChanged;
    private LockStateMachine machine = new LockStateMachine();
    private HoldObserver observer = HoldObserver.NONE;

    // Copies for health checks, which must not wait for an apply thread that is stuck.
    private volatile Membership membership = machine.membership();
    private volatile long graceLeftMillis;
    private volatile long footprintBytes;
    private volatile long appliedIndex;

    /**
     * Creates an empty state.
     *
     * @param onMembershipChanged called on the apply thread with each new membership; must not
     *     block
     */
    ReplicatedState(Consumer<Membership> onMembershipChanged) {
        this.onMembershipChanged = onMembershipChanged;
    }

    /**
     * Sets the observer of changes to lock holds. Must be called before the apply thread starts.
     */
    void observeHolds(HoldObserver newObserver) {
        observer = newObserver;
        machine.reports().sendTo(newObserver);
    }

    // -- apply thread

    Applied apply(long index, Entry entry) {
        lock.lock();
        try {
            Applied applied = machine.apply(index, entry);
            publish();
            return applied;
        } finally {
            lock.unlock();
        }
    }

    /** Replaces the whole state with the snapshot. */
    void replace(Snapshot snapshot) {
        LockStateMachine newMachine = new LockStateMachine(snapshot);
        newMachine.reports().sendTo(observer);
        lock.lock();
        try {
            machine = newMachine;
            publish();
        } finally {
            lock.unlock();
        }
    }

    private void publish() {
        appliedIndex = machine.appliedIndex();
        graceLeftMillis = machine.graceLeftMillis();
        footprintBytes = machine.footprintBytes();
        if (machine.membership().version() != membership.version()) {
            membership = machine.membership();
            onMembershipChanged.accept(membership);
        }
    }

    // -- any thread

    <T> T read(Function<LockStateMachine, T> reader) {
        lock.lock();
        try {
            return reader.apply(machine);
        } finally {
            lock.unlock();
        }
    }

    Snapshot snapshot() {
        return read(LockStateMachine::snapshot);
    }

    Membership membership() {
        return membership;
    }

    /** Returns the time left in the restore grace period. */
    long graceLeftMillis() {
        return graceLeftMillis;
    }

    long footprintBytes() {
        return footprintBytes;
    }

    long appliedIndex() {
        return appliedIndex;
    }
}
