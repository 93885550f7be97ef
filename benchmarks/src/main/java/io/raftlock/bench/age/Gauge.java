package io.raftlock.bench.age;

/** What is measured, and how far it may rise. */
enum Gauge {
    HEAP("live heap, MiB", 64, 4),
    RSS("RSS, MiB", 640, 64),
    DESCRIPTORS("file descriptors", 300, 16),
    THREADS("threads", 150, 8),
    DISK("data directory, MiB", 256, 32),
    LATENCY("median acquire and release, ms", 500, 25),

    /** The heap in a {@link Phase}, whose light load allows a much closer bound. */
    PHASE_HEAP("live heap, KiB", 65_536, 512),

    /** The threads in a {@link Phase}, which is short enough for pools to grow and shrink. */
    PHASE_THREADS("threads", 150, 24),

    /** Has one sample: the mean over a {@link Phase}. */
    LOG("log lines per minute", 30, 0);

    final String title;

    /** The bound on every sample. */
    final int ceiling;

    /** The bound on {@link Series#growth}. */
    final int maxGrowth;

    Gauge(String title, int ceiling, int maxGrowth) {
        this.title = title;
        this.ceiling = ceiling;
        this.maxGrowth = maxGrowth;
    }
}
