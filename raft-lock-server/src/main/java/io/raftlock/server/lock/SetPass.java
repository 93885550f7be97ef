package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * Tracks which acquires may still bypass a waiting lock set in its queues; see {@link SetRounds},
 * and {@link LegacySetPasses} for format 6.
 *
 * @param number the number of the set's acquire in its session
 * @param roundToken holds with a lower token are older than the current round; 0 during a pause
 * @param passedLocks a bit mask of the set's locks whose current holds do not justify a further
 *     bypass under the name-order rule of {@link SetRounds}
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
