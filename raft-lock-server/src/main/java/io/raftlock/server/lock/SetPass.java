package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * The state that limits how often other requests may pass (bypass) a waiting lock set. Bypasses are
 * allowed in <i>rounds</i>, separated by <i>pauses</i> that give the set a chance to be granted.
 * See {@link SetRounds}, and {@link LegacySetPasses} for the rules of log format 6.
 *
 * @param number the request number of the acquire that asked for the set
 * @param roundToken the fencing token at the start of the current round, so that older holds have
 *     lower tokens; 0 during a pause
 * @param passedLocks a bit mask of the set's locks that are excluded from the name-order rule.
 *     Under that rule, a request may bypass the set if the requested locks sort after one of the
 *     set's locks that is currently held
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
