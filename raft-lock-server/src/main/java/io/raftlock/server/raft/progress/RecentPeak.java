package io.raftlock.server.raft.progress;

import java.util.Arrays;

/**
 * The maximum of the most recent samples. A single sample would mislead, because even a slow disk
 * shows no delay just after a sync.
 */
final class RecentPeak {
    private static final int SAMPLES = 10;

    private final long[] samples = new long[SAMPLES];
    private int nextSlot;

    /** Adds a sample, and returns the peak. */
    long addAndGetPeak(long sample) {
        samples[nextSlot] = sample;
        nextSlot = (nextSlot + 1) % SAMPLES;
        return Arrays.stream(samples).max().orElseThrow();
    }
}
