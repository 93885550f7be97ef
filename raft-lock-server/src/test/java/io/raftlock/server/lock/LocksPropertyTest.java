package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;

/**
 * Whatever is done to the locks, they equal a model that copies everything, and snapshots keep what
 * they had when they were taken.
 */
class LocksPropertyTest {
    private static final int NAMES = 300;
    private static final int STEPS = 4_000;
    private static final int STEPS_PER_TREND = 700;
    private static final int STEPS_BETWEEN_SNAPSHOTS = 60;

    private final Locks locks =
            new Locks(
                    Capacity.STANDARD,
                    new Rules(Snapshot.LIFETIMES_FORMAT),
                    new ClientUsage(new Footprint()),
                    new Footprint());
    private final LinkedHashMap<LockName, LockRecord> model = new LinkedHashMap<>();
    private final List<Taken> snapshots = new ArrayList<>();
    private long lastNumber;

    /** A snapshot, and a copy of what it had when it was taken. */
    private record Taken(List<LockRecord> locks, List<LockRecord> then) {}

    @Property(tries = 60, seed = "20", shrinking = ShrinkingMode.OFF)
    void whatWasSharedStaysAndTheRestIsAsTheModelSays(@ForAll long seed) {
        Random chance = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            boolean rising = step / STEPS_PER_TREND % 2 == 0;
            change(chance, rising);
            if (chance.nextInt(STEPS_BETWEEN_SNAPSHOTS) == 0) {
                takeSnapshot();
            }
        }
        takeSnapshot();
        for (Taken earlier : snapshots) {
            assertThat(earlier.locks()).isEqualTo(earlier.then());
        }
    }

    private void takeSnapshot() {
        List<LockRecord> now = List.copyOf(model.values());
        List<LockRecord> snapshot = locks.snapshot();
        snapshots.add(new Taken(snapshot, now));
        assertThat(snapshot).isEqualTo(now);
        assertThat(locks.heldCount()).isEqualTo(now.size());
        assertThat(locks.totals().waiterCount())
                .isEqualTo(now.stream().mapToInt(lock -> lock.waiters().size()).sum());
    }

    private void change(Random chance, boolean rising) {
        LockName name = new LockName("lock-" + chance.nextInt(NAMES));
        LockRecord lock = model.get(name);
        if (lock == null) {
            if (rising) {
                add(name);
            }
        } else if (rising && chance.nextInt(3) > 0) {
            enqueue(lock);
        } else if (!lock.waiters().isEmpty() && chance.nextBoolean()) {
            onlyTheHolderPassesOn(lock);
            dequeue(lock, chance.nextInt(lock.waiters().size()));
        } else {
            passOn(lock);
        }
    }

    private Claim claim(LockName name) {
        lastNumber++;
        return new Claim(new SessionId(1), lastNumber, new LockRequest(name, lastNumber, 0, ""));
    }

    private Grant grant(Claim claim) {
        lastNumber++;
        return new Grant(claim, lastNumber, lastNumber % 3);
    }

    private void add(LockName name) {
        Grant grant = grant(claim(name));
        locks.add(grant);
        model.put(name, new LockRecord(name, grant, List.of()));
    }

    private void enqueue(LockRecord lock) {
        Claim claim = claim(lock.name());
        List<Claim> waiters = new ArrayList<>(lock.waiters());
        waiters.add(claim);
        assertThat(locks.enqueue(claim)).isEqualTo(waiters.size());
        put(lock.hold(), waiters);
    }

    private void dequeue(LockRecord lock, int at) {
        List<Claim> waiters = new ArrayList<>(lock.waiters());
        locks.dequeue(waiters.remove(at));
        put(lock.hold(), waiters);
    }

    private void onlyTheHolderPassesOn(LockRecord lock) {
        assertThatThrownBy(() -> locks.releaseAndAdmit(lock.waiters().get(0), this::grant))
                .isInstanceOf(IllegalStateException.class);
    }

    private void passOn(LockRecord lock) {
        List<Claim> waiters = new ArrayList<>(lock.waiters());
        List<Grant> granted = new ArrayList<>();
        locks.releaseAndAdmit(
                lock.hold().claim(),
                next -> {
                    granted.add(grant(next));
                    return granted.get(0);
                });
        if (waiters.isEmpty()) {
            assertThat(granted).isEmpty();
            model.remove(lock.name());
        } else {
            assertThat(granted).extracting(Grant::claim).containsExactly(waiters.remove(0));
            put(granted.get(0), waiters);
        }
    }

    private void put(Grant grant, List<Claim> waiters) {
        LockName name = grant.claim().name();
        model.put(name, new LockRecord(name, grant, List.copyOf(waiters)));
        assertThat(locks.grantOf(grant.claim())).isEqualTo(grant);
    }
}
