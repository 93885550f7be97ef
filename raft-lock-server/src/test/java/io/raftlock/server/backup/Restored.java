package io.raftlock.server.backup;

import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Snapshot;

/** The state that a restore with default options begins with. */
public final class Restored {
    private Restored() {}

    public static Snapshot state(Snapshot copy, long epochBase, long index) {
        return FirstState.of(
                copy,
                epochBase,
                index,
                Formats.NEWEST,
                Membership.UNKNOWN,
                FirstState.graceMillis(copy));
    }
}
