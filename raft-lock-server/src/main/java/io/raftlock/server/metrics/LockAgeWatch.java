package io.raftlock.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftlock.server.lock.AgeScan;
import io.raftlock.server.lock.Inventory;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Measures the oldest hold and the oldest wait on a thread of its own, so that neither a request
 * nor a scrape pays for it. Only the leader can: its cluster clock is the only one that runs, and
 * no other node knows when a wait began. Any thread may read the result.
 */
public final class LockAgeWatch implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockAgeWatch.class);

    private static final long INTERVAL_MILLIS = 2_000;

    /** Leaves the state to the apply thread between batches, and limits the scan's CPU use. */
    private static final long BATCH_PAUSE_MILLIS = 1;

    private final ScheduledExecutorService scheduler = new TimerThread("lock-ages");
    private final ReplicatedLog log;
    private volatile Optional<LockAges> latest = Optional.empty();
    private @Nullable AgeScan lastScan;

    /** The last change before the last finished scan began. */
    private long scannedIndex = -1;

    public LockAgeWatch(ReplicatedLog log) {
        this.log = log;
    }

    /**
     * Starts to measure.
     *
     * @param scans creates a scan for the current cluster time
     */
    public void start(Supplier<AgeScan> scans) {
        Future<?> _ =
                scheduler.scheduleWithFixedDelay(
                        () -> refresh(scans), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the latest measurement, or empty if this node is not the leader or has none yet. */
    public Optional<LockAges> ages() {
        return log.isLeading() ? latest : Optional.empty();
    }

    private void refresh(Supplier<AgeScan> scans) {
        if (!log.isLeading()) {
            latest = Optional.empty();
            lastScan = null;
            return;
        }
        try {
            latest = Optional.of(measure(scans.get()));
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            latest = Optional.empty();
            LOG.warn("cannot measure the oldest hold and wait", failure);
        }
    }

    private LockAges measure(AgeScan scan) throws InterruptedException {
        long index = log.read(LockStateMachine::changedIndex);
        if (lastScan != null && index == scannedIndex) {
            scan.repeat(lastScan);
        } else {
            if (lastScan != null) {
                scan.follow(lastScan);
            }
            while (scan.advance(this::read)) {
                Thread.sleep(BATCH_PAUSE_MILLIS);
            }
        }
        lastScan = scan;
        scannedIndex = index;
        return new LockAges(scan.holdMillis(), scan.waitMillis(), scan.oldestLock());
    }

    private void read(Consumer<Inventory> reader) {
        log.read(
                state -> {
                    reader.accept(state.inventory());
                    return true;
                });
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "hold", LockAges::holdMillis);
        gauge(registry, "wait", LockAges::waitMillis);
    }

    private void gauge(MeterRegistry registry, String kind, ToLongFunction<LockAges> millis) {
        Gauge.builder(
                        "raftlock.oldest." + kind + ".age.seconds",
                        () -> ages().map(ages -> millis.applyAsLong(ages) / 1e3).orElse(Double.NaN))
                .description("Age of the oldest " + kind + " on the leader, NaN on other nodes")
                .register(registry);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
