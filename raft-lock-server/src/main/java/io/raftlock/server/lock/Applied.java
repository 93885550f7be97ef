package io.raftlock.server.lock;

import java.util.List;

/**
 * The effect of one entry: an outcome for each command, and notices for the affected sessions.
 *
 * @param heldMillis the durations of the holds that ended, excluding holds of cached locks
 */
public record Applied(List<Outcome> outcomes, List<Notice> notices, List<Long> heldMillis) {
    public Applied(List<Outcome> outcomes, List<Notice> notices) {
        this(outcomes, notices, List.of());
    }
}
