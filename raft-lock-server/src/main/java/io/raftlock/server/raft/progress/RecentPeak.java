package io.raftlock.server.raft.progress;

import java.util.Arrays;

/** The highest of the latest samples. A slow disk has no delay just after each sync. */
final class RecentPeak {
    private static final int SAMPLES = 10;

    private final long[] samples = new long[SAMPLES];
    private int next;

    /** Adds a sample, and returns the peak. */
    long with(long sample) {
        samples[next] = sample;
        next = (next + 1) % SAMPLES;
        return Arrays.stream(samples).max().orElseThrow();
    }
}
