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
 * The history of a node, with the thread that records and searches it. No method but {@link #close}
 * waits for that thread.
 */
public final class LockHistory implements AutoCloseable {
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CLOSE_MILLIS = 1_000;

    /** Shorter than gateways wait, so that they can still ask other nodes. */
    private static final long ANSWER_MILLIS = 1_500;

    private static final int MAX_QUESTIONS = 16;
    private static final int MAX_UNLOGGED = 16_384;
    private static final int MAX_BUSIEST = 100;
    private static final int MAX_SAMPLED_QUEUES = 1_000;

    /** A turn that is later than this does not show how long the queues were meanwhile. */
    private static final long MAX_SAMPLE_MILLIS = 1_000;

    private static final Response BUSY =
            new Response.Refused(ErrorCode.BUSY, "the node's history is busy: try again");

    /** What the history needs of its node. For use by any thread; nothing here blocks. */
    public interface Node {
        String id();

        LeaderLog log();

        /** Returns an empty text while it is unknown. */
        String clusterId();

        /** Returns the client addresses of the other members that this node reaches. */
        List<String> otherNodes();

        /** Whether the log may soon need the space that is left. */
        boolean isDiskLow();

        long clusterMillis();
    }

    private interface Answer {
        Response get() throws IOException;
    }

    private record Question(Answer answer, CompletableFuture<Response> response) {}

    private final Node node;
    private final Duration retention;
    private final LongSupplier epochMillis;
    private final AtomicLong dropped = new AtomicLong();
    private final Thread thread = new Thread(this::run, "history");
    private final EntryQueue queue =
            new EntryQueue(EntryQueue.CAPACITY_BYTES, () -> LockSupport.unpark(thread), dropped);
    private final BlockingQueue<Question> questions = new ArrayBlockingQueue<>(MAX_QUESTIONS);
    private final BlockingQueue<LockName> unlogged = new ArrayBlockingQueue<>(MAX_UNLOGGED);
    private volatile @Nullable ClockAnnouncer announcer;
    private volatile boolean isClosing;

    // Owned by the thread.
    private final StoreKeeper keeper;
    private final BusyLocks busy = new BusyLocks();
    private long sampledNanos = System.nanoTime();
    private long expiredNanos = sampledNanos;

    public LockHistory(
            Node node, Path directory, long sizeBytes, Duration retention, LongSupplier clock) {
        this.node = node;
        this.retention = retention;
        epochMillis = clock;
        keeper = new StoreKeeper(directory, sizeBytes);
        thread.setDaemon(true);
    }

    /** Starts to record. The data directory must be locked, and RocksDB's library loaded. */
    public void start() {
        thread.start();
    }

    // -- apply thread

    public HoldObserver observer() {
        return queue;
    }

    /** The following entries were appended in this term. */
    public void termBegan(long term) {
        queue.termBegan(term);
    }

    /** This node leads, and its cluster clock runs on from that time. */
    public void leaderStarted(long term, long clockMillis) {
        announcer =
                new ClockAnnouncer(term, clockMillis, node.log(), node::clusterMillis, epochMillis);
    }

    /** To be called before the cluster clock stops. */
    public void leaderStopped() {
        announcer = null;
    }

    // -- any thread

    /** Counts a failed try that was answered without a log entry, if there is room for it. */
    public void failedUnlogged(LockName name) {
        boolean unused = unlogged.offer(name);
    }

    /** Returns how many entries were not recorded, in whole or in part, since the start. */
    public long droppedEntries() {
        return dropped.get();
    }

    /**
     * Answers a {@link Request.ReadHistory} or {@link Request.ListBusiest} within two seconds.
     *
     * @param isVisible whether the caller may inspect the lock with that name
     */
    public CompletableFuture<Response> ask(Request request, Predicate<String> isVisible) {
        if (request instanceof Request.ReadHistory read) {
            return submit(() -> search(read, isVisible), unavailable());
        }
        Request.ListBusiest list = (Request.ListBusiest) request;
        Predicate<LockName> isWanted =
                name -> name.value().startsWith(list.prefix()) && isVisible.test(name.value());
        int most = Math.max(1, Math.min(MAX_BUSIEST, list.most()));
        return submit(
                () ->
                        new Response.Busiest(
                                node.id(),
                                BusyLocks.WINDOW_MILLIS,
                                busy.top(isWanted, list.by(), most, epochMillis.getAsLong())),
                BUSY);
    }

    private CompletableFuture<Response> submit(Answer answer, Response ifLate) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        questions.removeIf(earlier -> earlier.response().isDone());
        if (!questions.offer(new Question(answer, response))) {
            return CompletableFuture.completedFuture(BUSY);
        }
        LockSupport.unpark(thread);
        return response.completeOnTimeout(ifLate, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> ifLate);
    }

    /** Returns a page that is one gap, which other nodes can fill. */
    private Response unavailable() {
        long position = node.log().read(state -> state.reports().position());
        HistoryGap all =
                new HistoryGap(
                        HistoryGap.Kind.NOT_RECORDED, 0, position, 0, epochMillis.getAsLong(), 0);
        return response(position, new Search.Page(List.of(), List.of(all), HoldRecord.Id.START));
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
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    // -- history thread

    private void run() {
        try (keeper) {
            boolean isLast = false;
            while (!isLast) {
                isLast = isClosing;
                turn();
                if (!isClosing && questions.isEmpty()) {
                    LockSupport.parkNanos(TURN_NANOS);
                }
            }
        }
    }

    private void turn() {
        Question question = questions.poll();
        try {
            keeper.open(node.clusterId());
            drain();
            countUnlogged();
            sampleQueues();
            expireIfDue();
            if (question != null && !question.response().isDone()) {
                question.response().complete(question.answer().get());
            }
        } catch (IOException | RuntimeException | VirtualMachineError | LinkageError failure) {
            if (question != null) {
                question.response().completeExceptionally(failure);
            }
            keeper.failed(failure);
        }
    }

    /** Empties the queue, into the store if it can be written. */
    private void drain() throws IOException {
        Recorder recorder = keeper.current();
        boolean isDiskLow = node.isDiskLow();
        ClockAnnouncer leader = announcer;
        long nowMillis = epochMillis.getAsLong();
        long startNanos = System.nanoTime();
        boolean hasRecorded = false;
        for (AppliedEntry entry = queue.poll(); entry != null; entry = queue.poll()) {
            if (recorder == null || isDiskLow) {
                dropped.incrementAndGet();
            } else {
                recorder.record(entry);
                hasRecorded = true;
            }
            if (leader != null && entry.term == leader.term()) {
                busy.count(entry, nowMillis, nowMillis);
                if (entry.concernsHolds()) {
                    leader.holdsChanged();
                }
            } else if (recorder != null) {
                busy.count(entry, recorder.clock().toEpoch(entry.clockMillis), nowMillis);
            }
            // Questions must get their turn even if entries arrive as fast as they are recorded.
            if (!isClosing && System.nanoTime() - startNanos > TURN_NANOS) {
                LockSupport.unpark(thread);
                break;
            }
        }
        if (leader != null) {
            announceClock(leader, recorder);
        }
        if (recorder != null && hasRecorded) {
            recorder.commit();
            keeper.succeeded();
        } else if (isDiskLow) {
            keeper.paused("the disk is almost full");
        }
    }

    private void announceClock(ClockAnnouncer leader, @Nullable Recorder recorder) {
        Command.AnnounceClock clock = leader.measure();
        if (clock != null && leader.equals(announcer)) {
            if (recorder != null) {
                // Without the log, which takes no announcement while its format is held.
                recorder.clock().learn(clock);
            }
            leader.announceIfDue();
        }
    }

    private void countUnlogged() {
        AppliedEntry tries = new AppliedEntry();
        if (unlogged.drainTo(tries.failed) > 0) {
            long nowMillis = epochMillis.getAsLong();
            busy.count(tries, nowMillis, nowMillis);
        }
    }

    /** The waiting time of a lock is the length of its queue, summed over time. */
    private void sampleQueues() {
        long nowNanos = System.nanoTime();
        if (nowNanos - sampledNanos < TURN_NANOS) {
            return;
        }
        long millis =
                Math.min(MAX_SAMPLE_MILLIS, TimeUnit.NANOSECONDS.toMillis(nowNanos - sampledNanos));
        sampledNanos = nowNanos;
        Map<LockName, Integer> queues =
                node.log().read(state -> state.reports().queueLengths(MAX_SAMPLED_QUEUES));
        long nowMillis = epochMillis.getAsLong();
        queues.forEach((name, length) -> busy.waited(name, length * millis, nowMillis));
    }

    private void expireIfDue() throws IOException {
        Recorder recorder = keeper.current();
        if (recorder != null && System.nanoTime() - expiredNanos > EXPIRY_NANOS) {
            expiredNanos = System.nanoTime();
            recorder.expire(epochMillis.getAsLong() - retention.toMillis());
        }
    }

    private Response search(Request.ReadHistory request, Predicate<String> isVisible)
            throws IOException {
        CurrentHolds current =
                request.cursor().equals(HoldRecord.Id.OPEN)
                        ? CurrentHolds.read(node.log(), request.query(), isVisible)
                        : CurrentHolds.read(node.log(), List.of());
        drain();
        Recorder recorder = keeper.current();
        return recorder == null
                ? unavailable()
                : response(
                        current.position(),
                        new Search(recorder, node.log(), request, isVisible, current).run());
    }
}
