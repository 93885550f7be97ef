package io.raftlock.chaos.history;

import java.time.Duration;

/**
 * The limits of local hand-off that clients set and checks enforce. Most holds are short enough to
 * reach the number of turns, and those that call the cluster or the store reach the time.
 */
public final class HandOffLimits {
    public static final int TURNS = 2;
    public static final Duration TIME = Duration.ofMillis(50);

    private HandOffLimits() {}
}
