package io.raftlock.server.format;

import io.raftlock.server.lock.Snapshot;

/**
 * Formats of log entries and snapshots. Members that run different versions read the same log, so a
 * format is written only when all members can read it.
 */
public final class Formats {
    /** The newest format that this version can read and write. */
    public static final int NEWEST = Snapshot.ENDINGS_FORMAT;

    private Formats() {}
}
