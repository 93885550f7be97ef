package io.raftlock.chaos.history;

import io.raftlock.harness.host.Daemons;
import io.raftlock.harness.host.Unchecked;

import org.jspecify.annotations.Nullable;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes the events of a run to a file, one line of JSON each. Any thread may append. A thread of
 * its own writes, and flushes whenever the queue is empty, so that a killed run loses few events.
 *
 * <p>The last line has the number of lines before it. If it is missing or wrong, events have been
 * lost.
 */
public final class EventLog implements AutoCloseable {
    /** Kind of the last line's event. */
    static final String COUNT_KIND = "recorder";

    private static final int MAX_WAITING = 100_000;
    private static final long OFFER_SECONDS = 10;
    private static final long POLL_MILLIS = 50;
    private static final long CLOSE_MILLIS = 60_000;

    private final BlockingQueue<Event> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicLong accepted = new AtomicLong();
    private final BufferedWriter out;
    private final Thread writer;
    private volatile boolean closing;
    private volatile @Nullable IOException failure;

    /**
     * Opens a new file.
     *
     * @throws UncheckedIOException if the file exists or cannot be created
     */
    public EventLog(Path file) {
        out = Unchecked.get(() -> Files.newBufferedWriter(file, StandardOpenOption.CREATE_NEW));
        writer = Daemons.create("event-log", this::writeAll);
        writer.start();
    }

    /**
     * Queues an event for writing. Waits while the queue is full.
     *
     * @throws IllegalStateException if the log is closed, or if writing failed or is stuck
     */
    public void append(Event event) {
        if (closing || failure != null) {
            throw new IllegalStateException("the event log is closed or has failed", failure);
        }
        accepted.incrementAndGet();
        try {
            if (!waiting.offer(event, OFFER_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the disk of the event log is too slow");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: an event is lost", e);
        }
    }

    /** Returns how many events were queued, even if writing failed. */
    public long accepted() {
        return accepted.get();
    }

    private void writeAll() {
        try {
            while (!closing || !waiting.isEmpty()) {
                Event event = waiting.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                if (event != null) {
                    write(event);
                }
                if (waiting.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException e) {
            failure = e;
        } catch (InterruptedException e) {
            failure = new IOException("the writer was interrupted", e);
        }
    }

    private void write(Event event) throws IOException {
        out.write(EventLine.of(event));
        out.write('\n');
    }

    /**
     * Writes the queued events and the final count.
     *
     * @throws UncheckedIOException if writing failed
     */
    @Override
    public void close() {
        if (closing) {
            return;
        }
        closing = true;
        try {
            writer.join(CLOSE_MILLIS);
            IOException failed = failure;
            if (failed == null && writer.isAlive()) {
                failed = new IOException("the event log's disk is stuck");
            }
            if (failed != null) {
                throw failed;
            }
            String count = Long.toString(accepted.get());
            write(new Event.Noted(System.nanoTime(), COUNT_KIND, "events", count));
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
