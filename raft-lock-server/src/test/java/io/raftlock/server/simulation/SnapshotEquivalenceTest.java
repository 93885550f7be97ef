package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Effort;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.List;

/**
 * A node that restarts from a snapshot at any entry gives the same answers and has the same state
 * as one that never stops, in format 5, across the upgrade, and in format 6.
 */
class SnapshotEquivalenceTest {
    private static final int ENTRIES = 240;

    /** A restarted node is followed for so many entries, so that as many run side by side. */
    private static final int FOLLOWED = 8;

    @Test
    void aRestartChangesNothing() {
        for (long seed = 1; seed <= Long.getLong("simulation.logs", Effort.scale(60)); seed++) {
            aRestartAtAnyEntryChangesNothing(seed);
        }
    }

    void aRestartAtAnyEntryChangesNothing(long seed) {
        LockStateMachine steady = new LockStateMachine(Snapshot.EMPTY, RandomLog.TINY);
        RandomLog log = new RandomLog(seed, steady);
        ArrayDeque<LockStateMachine> restarted = new ArrayDeque<>();
        long upgradeIndex = seed % 3 == 0 ? ENTRIES / 2 : 2;
        for (long index = 1; index <= ENTRIES; index++) {
            Entry entry =
                    index == 1
                            ? raise(Snapshot.RECALLS_FORMAT)
                            : index == upgradeIndex
                                    ? raise(Snapshot.LIFETIMES_FORMAT)
                                    : index == upgradeIndex + 1 + seed % 50
                                            ? raise(Snapshot.NESTING_FORMAT)
                                            : log.next();
            Applied effect = steady.apply(index, entry);
            Snapshot state = steady.snapshot();
            String where = "seed " + seed + ", entry " + index;
            for (LockStateMachine other : restarted) {
                assertThat(other.apply(index, Bytes.written(entry.stampMillis(), entry.commands())))
                        .as(where)
                        .isEqualTo(effect);
                assertThat(other.snapshot()).as(where).isEqualTo(state);
                assertThat(other.footprintBytes()).as(where).isEqualTo(steady.footprintBytes());
            }
            assertThat(StateDigest.of(Bytes.written(state)))
                    .as(where)
                    .isEqualTo(StateDigest.of(state));
            restarted.add(new LockStateMachine(Bytes.written(state), RandomLog.TINY));
            if (restarted.size() > FOLLOWED) {
                restarted.remove();
            }
        }
    }

    private static Entry raise(int format) {
        return new Entry(0, List.of(new Command.RaiseFormat(format)));
    }
}
