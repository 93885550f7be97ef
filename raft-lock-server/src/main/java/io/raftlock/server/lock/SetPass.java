package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * The state that limits how often other requests may pass (bypass) a waiting lock set. Bypasses are
 * allowed in <i>rounds</i>, separated by <i>pauses</i> that give the set a chance to be granted.
 * See {@link SetRounds}, and {@link LegacySetPasses} for the rules of log format 6.
 *
 * @param number the number of the set's acquire in its session
 * @param roundToken the fencing token at the start of the current round, so that older holds have
 *     lower tokens; 0 during a pause
 * @param passedLocks a bit mask over the set's locks. While one of these locks is held, a request
 * for locks whose names sort after it may bypass the set. Setting the lock's bit disables this rule
 * for that lock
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
