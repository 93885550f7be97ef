package io.raftlock.server.lock;

import java.util.List;

/**
 * The effect of one entry: an outcome for each command, and notices for others.
 *
 * @param heldMillis how long each hold lasted that has ended, but for cached ones
 */
public record Applied(List<Outcome> outcomes, List<Notice> notices, List<Long> heldMillis) {
    public Applied(List<Outcome> outcomes, List<Notice> notices) {
        this(outcomes, notices, List.of());
    }
}
