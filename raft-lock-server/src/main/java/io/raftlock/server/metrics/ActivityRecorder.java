package io.raftlock.server.metrics;

import io.raftlock.thread.TimerThread;

import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Samples the metrics on a thread of its own. Any thread may read the samples without waiting for
 * the Raft engine.
 */
public final class ActivityRecorder implements AutoCloseable {
    private final ScheduledExecutorService scheduler = new TimerThread("activity");
    private final String version;
    private final History history;

    private volatile SortedMap<String, Boolean> peers = Collections.emptySortedMap();

    ActivityRecorder(
            String version,
            GroupMetrics group,
            History history,
            Supplier<Activity.Counts> counts,
            Supplier<History.Totals> totals) {
        this.version = version;
        this.history = history;
        Runnable sample =
                () -> {
                    history.sample(
                            System.currentTimeMillis(),
                            System.nanoTime(),
                            counts.get(),
                            totals.get());
                    peers = group.peers();
                };
        long intervalMillis = History.INTERVAL.toMillis();
        scheduler.scheduleWithFixedDelay(
                sample, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    /** Returns the activity sampled after the given wall-clock time. Pass 0 for all samples. */
    public Activity after(long timeMillis) {
        return new Activity(version, System.currentTimeMillis(), peers, history.after(timeMillis));
    }

    @Override
    public void close() {

        scheduler.shutdown();
    }
}
