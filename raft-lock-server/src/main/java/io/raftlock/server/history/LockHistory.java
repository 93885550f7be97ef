package io.raftlock.server.history;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.HoldObserver;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A node's history of holds, and the thread that records and searches it. Only {@link #close} waits
 * for the history thread.
 */
public final class LockHistory implements AutoCloseable {
    private static final long CYCLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    /**
     * The timeout of a query. It is shorter than a gateway's, so that the gateway can still ask
     * other nodes.
     */
    private static final long QUERY_TIMEOUT_MILLIS = 1_500;

    private static final int MAX_QUERIES = 16;
    private static final int MAX_UNLOGGED_FAILURES = 16_384;
    private static final int MAX_BUSIEST_LOCKS = 100;
    private static final int MAX_SAMPLED_QUEUES = 1_000;

    /**
     * The longest period that one sample of the locks' queue lengths may cover. If a sample is
     * taken later than this, the excess time is not counted, because the queue lengths during that
     * time are unknown.
     */
    private static final long MAX_SAMPLE_MILLIS = 1_000;

    private static final Response BUSY =
            new Response.Refused(ErrorCode.BUSY, "the node's history is busy: try again");

    /** What the history needs from its node. For use by any thread; nothing here blocks. */
    public interface Node {
        String id();

        LeaderLog log();

        /** Returns the cluster's id, or an empty string while it is unknown. */
        String clusterId();

        /** Returns the client addresses of the other members that this node can reach. */
        List<String> otherNodes();

        /** Whether the Raft log may soon need the remaining disk space. */
        boolean isDiskLow();

        long clusterMillis();
    }

    private interface ResponseSupplier {
        Response get() throws IOException;
    }

    private record Query(ResponseSupplier supplier, CompletableFuture<Response> response) {}

    private final Node node;
    private final Duration retention;
    private final LongSupplier epochMillis;
    private final AtomicLong droppedEntries = new AtomicLong();
    private final Thread thread = Daemons.newThread("history", this::run);
    private final EntryQueue queue =
            new EntryQueue(
                    EntryQueue.CAPACITY_BYTES, () -> LockSupport.unpark(thread), droppedEntries);
    private final BlockingQueue<Query> queries = new ArrayBlockingQueue<>(MAX_QUERIES);

    /** The lock names of failed acquires that were answered without a Raft log entry. */
    private final BlockingQueue<LockName> unloggedFailures =
            new ArrayBlockingQueue<>(MAX_UNLOGGED_FAILURES);

    private volatile @Nullable ClockAnnouncer announcer;
    private volatile boolean isClosing;

    // Owned by the history thread.
    private final StoreKeeper storeKeeper;
    private final BusyLocks busyLocks = new BusyLocks(name -> name);
    private final BusyLocks busyFamilies = new BusyLocks(Family::of);
    private long lastSampleNanos = System.nanoTime();
    private long lastExpiryNanos = lastSampleNanos;
    private long lastRecordedNanos = lastSampleNanos;

    public LockHistory(
            Node node, Path directory, long sizeBytes, Duration retention, LongSupplier clock) {
        this.node = node;
        this.retention = retention;
        epochMillis = clock;
        storeKeeper = new StoreKeeper(directory, sizeBytes);
    }

    /** Starts to record. The data directory must be locked, and RocksDB's library loaded. */
    public void start() {
        thread.start();
    }

    // -- apply thread

    /** Returns the observer through which the state machine reports to this history. */
    public HoldObserver observer() {
        return queue;
    }

    /** Sets the term of the entries that are applied from now on. */
    public void termBegan(long term) {
        queue.termBegan(term);
    }

    /**
     * Called when this node becomes the leader, with the time at which the cluster clock resumes.
     */
    public void leaderStarted(long term, long clockMillis) {
        announcer =
                new ClockAnnouncer(term, clockMillis, node.log(), node::clusterMillis, epochMillis);
    }

    /** Called when this node stops leading. Must be called before the cluster clock is stopped. */
    public void leaderStopped() {
        announcer = null;
    }

    // -- any thread

    /**
     * Counts a failed acquire that was answered without a Raft log entry, for the statistics of the
     * busiest locks. Drops it if the queue of such failures is full.
     */
    public void failedUnlogged(LockName name) {
        boolean _ = unloggedFailures.offer(name);
    }

    /** Returns how many entries were not recorded, in whole or in part, since the start. */
    public long droppedEntries() {
        return droppedEntries.get();
    }

    /**
     * Answers a {@link Request.ReadHistory} or a request for the busiest locks or families within
     * two seconds.
     *
     * @param isVisible whether the caller may inspect the lock with a given name
     */
    public CompletableFuture<Response> ask(Request request, Predicate<String> isVisible) {
        if (request instanceof Request.ReadHistory read) {
            return submit(() -> search(read, isVisible), unavailablePage());
        }
        return request instanceof Request.ListBusiestFamilies families
                ? rank(busyFamilies, families.selection(), isVisible)
                : rank(busyLocks, (Request.ListBusiest) request, isVisible);
    }

    private CompletableFuture<Response> rank(
            BusyLocks counts, Request.ListBusiest listRequest, Predicate<String> isVisible) {
        Predicate<String> filter = isVisible.and(name -> name.startsWith(listRequest.prefix()));
        int limit = Math.clamp(listRequest.most(), 1, MAX_BUSIEST_LOCKS);
        return submit(
                () ->
                        new Response.Busiest(
                                node.id(),
                                BusyLocks.WINDOW_MILLIS,
                                counts.top(
                                        filter, listRequest.by(), limit, epochMillis.getAsLong())),
                BUSY);
    }

    private CompletableFuture<Response> submit(ResponseSupplier supplier, Response fallback) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        queries.removeIf(earlier -> earlier.response().isDone());
        if (!queries.offer(new Query(supplier, response))) {
            return CompletableFuture.completedFuture(BUSY);
        }
        LockSupport.unpark(thread);
        return response.completeOnTimeout(fallback, QUERY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> fallback);
    }

    /** Returns a page that reports the whole history as a gap, which other nodes can fill. */
    private Response unavailablePage() {
        long position = node.log().read(state -> state.reports().position());
        HistoryGap gap =
                new HistoryGap(
                        HistoryGap.Kind.NOT_RECORDED, 0, position, 0, epochMillis.getAsLong(), 0);
        return response(position, new Search.Page(List.of(), List.of(gap), HoldRecord.Id.START));
    }

    private Response response(long position, Search.Page page) {
        return new Response.History(
                node.id(),
                epochMillis.getAsLong(),
                position,
                page.holds(),
                page.gaps(),
                page.cursor(),
                node.otherNodes());
    }

    /** Writes what is queued and closes the store, unless that takes more than a second. */
    @Override
    public void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    // -- history thread

    private void run() {
        try (storeKeeper) {
            boolean isLastCycle = false;
            while (!isLastCycle) {
                isLastCycle = isClosing;
                runCycle();
                if (!isClosing && queries.isEmpty()) {
                    LockSupport.parkNanos(CYCLE_NANOS);
                }
            }
        }
    }

    private void runCycle() {
        Query query = queries.poll();
        try {
            storeKeeper.open(node.clusterId());
            drain();
            countUnloggedFailures();
            sampleWaitQueues();
            expireIfDue();
            if (query != null && !query.response().isDone()) {
                query.response().complete(query.supplier().get());
            }
        } catch (IOException | RuntimeException | VirtualMachineError | LinkageError failure) {
            if (query != null) {
                query.response().completeExceptionally(failure);
            }
            storeKeeper.onFailure(failure);
        }
    }

    /** Drains the queue into the store, or drops the entries if the store cannot be written. */
    private void drain() throws IOException {
        Recorder recorder = storeKeeper.current();
        boolean isDiskLow = node.isDiskLow();
        ClockAnnouncer activeAnnouncer = announcer;
        long nowMillis = epochMillis.getAsLong();
        long startNanos = System.nanoTime();
        boolean hasRecorded = false;
        for (AppliedEntry entry = queue.poll(); entry != null; entry = queue.poll()) {
            if (recorder == null || isDiskLow) {
                droppedEntries.incrementAndGet();
            } else {
                lastRecordedNanos = startNanos;
                recorder.record(entry);
                hasRecorded = true;
            }
            if (activeAnnouncer != null && entry.term == activeAnnouncer.term()) {
                countActivity(entry, nowMillis, nowMillis);
                if (entry.beginsOrEndsHolds()) {
                    activeAnnouncer.markHoldsChanged();
                }
            } else if (recorder != null) {
                countActivity(entry, recorder.clock().toEpoch(entry.clockMillis), nowMillis);
            }
            // Queries must be served even if entries arrive as fast as they are recorded.
            if (!isClosing && System.nanoTime() - startNanos > CYCLE_NANOS) {
                LockSupport.unpark(thread);
                break;
            }
        }
        if (activeAnnouncer != null) {
            announceClock(activeAnnouncer, recorder);
        }
        if (recorder != null && hasRecorded) {
            recorder.commit();
            storeKeeper.logRecovery();
        } else if (isDiskLow) {
            storeKeeper.logOutage("the disk is almost full");
        }
    }

    private void announceClock(ClockAnnouncer activeAnnouncer, @Nullable Recorder recorder) {
        Command.AnnounceClock announcement = activeAnnouncer.measure();
        if (announcement != null && activeAnnouncer.equals(announcer)) {
            if (recorder != null) {
                // Apply the offset locally too, because the announcement cannot be proposed while
                // the cluster uses an older log format.
                recorder.clock().applyAnnouncement(announcement);
            }
            activeAnnouncer.announceIfDue();
        }
    }

    private void countActivity(AppliedEntry entry, long atMillis, long nowMillis) {
        busyLocks.count(entry, atMillis, nowMillis);
        busyFamilies.count(entry, atMillis, nowMillis);
    }

    private void countUnloggedFailures() {
        AppliedEntry syntheticEntry = new AppliedEntry();
        if (unloggedFailures.drainTo(syntheticEntry.failedTries) > 0) {
            long nowMillis = epochMillis.getAsLong();
            countActivity(syntheticEntry, nowMillis, nowMillis);
        }
    }

    /**
     * Samples the lengths of the wait queues. The waiting time of a lock is the length of its
     * queue, summed over time.
     */
    private void sampleWaitQueues() {
        long nowNanos = System.nanoTime();
        if (nowNanos - lastSampleNanos < CYCLE_NANOS) {
            return;
        }
        long millis =
                Math.min(
                        MAX_SAMPLE_MILLIS,
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - lastSampleNanos));
        lastSampleNanos = nowNanos;
        Map<LockName, Integer> queues =
                node.log().read(state -> state.reports().queueLengths(MAX_SAMPLED_QUEUES));
        long nowMillis = epochMillis.getAsLong();
        queues.forEach(
                (name, length) -> {
                    busyLocks.addWaitingTime(name, length * millis, nowMillis);
                    busyFamilies.addWaitingTime(name, length * millis, nowMillis);
                });
    }

    private void expireIfDue() throws IOException {
        Recorder recorder = storeKeeper.current();
        if (recorder != null && System.nanoTime() - lastExpiryNanos > EXPIRY_INTERVAL_NANOS) {
            lastExpiryNanos = System.nanoTime();
            recorder.expire(
                    retention.toMillis(),
                    TimeUnit.NANOSECONDS.toMillis(lastExpiryNanos - lastRecordedNanos));
        }
    }

    private Response search(Request.ReadHistory request, Predicate<String> isVisible)
            throws IOException {
        // The cursor OPEN requests the first page, the only one that lists current holds.
        CurrentHolds currentHolds =
                request.cursor().equals(HoldRecord.Id.OPEN)
                        ? CurrentHolds.read(node.log(), request.query(), isVisible)
                        : CurrentHolds.read(node.log(), List.of());
        drain();
        Recorder recorder = storeKeeper.current();
        return recorder == null
                ? unavailablePage()
                : response(
                        currentHolds.position(),
                        new Search(recorder, node.log(), request, isVisible, currentHolds).run());
    }
}
