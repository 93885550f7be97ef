package io.raftlock.chaos.run;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Part;
import io.raftlock.harness.host.Daemons;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Detects stalls of the machine during a run. One thread sleeps briefly and measures how late it
 * wakes up. Another one syncs a small file. Each stall is an event.
 *
 * <p>No fault of a run may cause a stall here, because stalls extend the bounds for faults. Faults
 * of disks affect only the nodes: they act on loop devices mounted below the run's folder, or in a
 * library loaded into the nodes. This file is in the run's folder on the host's file system.
 * Pauses, freezers, quotas and changed clocks apply to single processes, never to the harness. A
 * starved node can block the journal of the host's file system for a period of its quota, which is
 * 100 ms and below the limits here.
 *
 * <p>Stalls of the harness alone, such as garbage collection, count too, because it runs the store
 * and the proxies that clients depend on. Nodes write their journals and logs to the same file
 * system as this file, so a slow disk delays them as well.
 */
final class StallMonitor {
    static final String FILE = "stall-probe";

    /** Kind of the event that the disk is no longer monitored. */
    static final String KIND = "stall-monitor";

    private static final int BYTES = 4 << 10;
    private static final long SLEEP_NANOS = 10_000_000;
    private static final long LATE_NANOS = 150_000_000;
    private static final long BETWEEN_SYNCS_NANOS = 100_000_000;
    private static final long LONG_SYNC_NANOS = 250_000_000;
    private static final long STOP_MILLIS = 2_000;

    private final Path file;
    private final Consumer<Event> events;
    private final StallTimer sleep;
    private final StallTimer sync;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread sleeper = Daemons.create("stall-monitor-sleep", this::keepSleeping);
    private final Thread syncer = Daemons.create("stall-monitor-sync", this::keepSyncing);

    private StallMonitor(Path folder, Consumer<Event> events) {
        file = folder.resolve(FILE);
        this.events = events;
        sleep =
                new StallTimer(
                        new StallTimer.Limits(Part.PROCESSORS, SLEEP_NANOS, LATE_NANOS),
                        System::nanoTime,
                        events);
        sync =
                new StallTimer(
                        new StallTimer.Limits(Part.DISK, 0, LONG_SYNC_NANOS),
                        System::nanoTime,
                        events);
    }

    /**
     * Starts monitoring.
     *
     * @param folder of the run
     * @param events receives stalls, on several threads
     */
    static StallMonitor start(Path folder, Consumer<Event> events) {
        StallMonitor monitor = new StallMonitor(folder, events);
        monitor.sleeper.start();
        monitor.syncer.start();
        return monitor;
    }

    /**
     * Stops monitoring. A sync that has not returned counts as a stall until now. Its thread is
     * abandoned, because a sync cannot be interrupted.
     */
    void stop() {
        stopped.countDown();
        try {
            sleeper.join(STOP_MILLIS);
            syncer.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sleep.end();
        sync.end();
    }

    private boolean isStoppedWithin(long nanos) throws InterruptedException {
        return stopped.await(nanos, TimeUnit.NANOSECONDS);
    }

    private void keepSleeping() {
        try {
            while (stopped.getCount() > 0) {
                sleep.time(() -> isStoppedWithin(SLEEP_NANOS));
            }
        } catch (IOException e) {
            throw new IllegalStateException("sleeping does no I/O", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keepSyncing() {
        try {
            syncUntilStopped();
            Files.delete(file);
        } catch (IOException e) {
            if (stopped.getCount() > 0) {
                events.accept(
                        new Event.Noted(System.nanoTime(), KIND, file.toString(), e.toString()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void syncUntilStopped() throws IOException, InterruptedException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (!isStoppedWithin(BETWEEN_SYNCS_NANOS)) {
                sync.time(() -> overwrite(channel, bytes));
            }
        }
    }

    /** Overwrites the same bytes, so that the file does not grow. */
    private static void overwrite(FileChannel channel, ByteBuffer bytes) throws IOException {
        bytes.clear();
        while (bytes.hasRemaining()) {
            channel.write(bytes, bytes.position());
        }
        channel.force(true);
    }
}
