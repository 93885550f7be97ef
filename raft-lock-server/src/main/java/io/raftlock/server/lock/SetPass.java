package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * The bypass state of a waiting set; see {@link SetRounds}, and {@link LegacySetPasses} for format
 * 6.
 *
 * @param number the number of the set's acquire in its session
 * @param roundToken holds with a lower token are older than the current round; 0 during a pause
 * @param passedLocks a bit for each of the set's locks whose hold allows no further bypass
 * @param pauseMillis the length of the latest pause
 * @param lastPassMillis when the round or the pause began, on the cluster clock
 */
public record SetPass(
        SessionId session,
        long number,
        long roundToken,
        int passedLocks,
        long pauseMillis,
        long lastPassMillis) {}
