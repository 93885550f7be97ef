package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Rejects stale fencing tokens in a service that receives a token with each request. The highest
 * token seen for each lock, called the lock's <em>mark</em>, is kept in memory. Safe for use by
 * several threads.
 *
 * <pre>{@code
 * long balance = marks.call(read.lockName(), read.token(), () -> load(read));
 * marks.run(write.lockName(), write.token(), () -> store(write));
 * }</pre>
 *
 * <p>Guard a holder's reads as well as its writes. Otherwise an earlier holder can still write
 * between this holder's read and its write, and that update is lost.
 *
 * <p>The marks are lost when the process exits. Where several processes serve the requests, or the
 * data outlives them, guard the data in its database.
 *
 * <p>The number of marks is limited. When there are too many, the least recently used mark is
 * forgotten, and its value becomes the minimum token for every lock that has no mark. A stale token
 * is therefore never accepted. A valid token can be rejected, but only if its lock has no mark,
 * because the lock is new to this instance or its mark has been forgotten. The token's holder must
 * then acquire the lock from the cluster again. If the holder's client caches the lock, the holder
 * must first return it to the cluster by using it once with a {@code cacheFor} of zero.
 *
 * <p>Use one instance per cluster, because tokens of different clusters cannot be compared.
 */
public final class HighWaterMarks {
    private static final int DEFAULT_LIMIT = 100_000;

    private final int limit;
    private final Map<String, Mark> marks = new HashMap<>();

    /** The marks retained between calls, least recently accepted first. */
    private final SequencedSet<Mark> retainedMarks = new LinkedHashSet<>();

    /** The highest of all forgotten marks, at which the mark of an unknown lock starts. */
    private long highestForgotten;

    /** Creates an instance that remembers 100,000 locks. */
    public HighWaterMarks() {
        this(DEFAULT_LIMIT);
    }

    /**
     * Creates an instance with the given limit.
     *
     * @param limit the number of locks to remember, besides those whose tasks are running
     * @throws IllegalArgumentException if the limit is not positive
     */
    public HighWaterMarks(int limit) {
        if (limit <= 0) {
            throw new IllegalArgumentException("the limit must be positive, but it is " + limit);
        }
        this.limit = limit;
    }

    /**
     * Checks the token and raises the mark, without running a task. A write that the caller makes
     * afterwards may land after the write of a later holder. {@link #run} prevents that.
     *
     * @throws StaleTokenException if a higher token has been presented for this lock
     */
    public void check(String lockName, FencingToken token) {
        run(lockName, token, () -> {});
    }

    /**
     * Runs a task if no higher token has been presented for this lock. Tasks of one lock run one at
     * a time.
     *
     * @throws StaleTokenException if a higher token has been presented; the task does not run
     */
    public void run(String lockName, FencingToken token, Runnable task) {
        Objects.requireNonNull(token, "token");
        Objects.requireNonNull(task, "task");
        Mark mark = pin(new LockName(lockName).value());
        mark.lock.lock();
        try {
            mark.raise(token);
            task.run();
        } finally {
            boolean wasAccepted = mark.highest == token.value();
            mark.lock.unlock();
            unpin(mark, wasAccepted);
        }
    }

    /**
     * As {@link #run}, for tasks with a result or a checked exception.
     *
     * @return what the task returns
     * @throws StaleTokenException if a higher token has been presented; the task does not run
     * @throws Exception what the task throws
     */
    public <T extends @Nullable Object> T call(
            String lockName, FencingToken token, Callable<T> task) throws Exception {
        Objects.requireNonNull(token, "token");
        Objects.requireNonNull(task, "task");
        Mark mark = pin(new LockName(lockName).value());
        mark.lock.lock();
        try {
            mark.raise(token);
            return task.call();
        } finally {
            boolean wasAccepted = mark.highest == token.value();
            mark.lock.unlock();
            unpin(mark, wasAccepted);
        }
    }

    /** Returns the lock's mark, and keeps it from being forgotten until {@link #unpin}. */
    private synchronized Mark pin(String lockName) {
        Mark mark = marks.computeIfAbsent(lockName, name -> new Mark(name, highestForgotten));

        mark.pinCount++;
        return mark;
    }

    private synchronized void unpin(Mark mark, boolean wasAccepted) {
        mark.pinCount--;
        if (wasAccepted) {
            retainedMarks.addLast(mark);
        }
        forgetIfUnused(mark);
        if (retainedMarks.size() > limit) {
            forgetIfUnused(retainedMarks.removeFirst());
        }
    }

    private void forgetIfUnused(Mark mark) {
        if (mark.pinCount == 0 && !retainedMarks.contains(mark)) {
            marks.remove(mark.lockName);
            highestForgotten = Math.max(highestForgotten, mark.highest);
        }
    }

    @Override
    public String toString() {
        return "HighWaterMarks[limit %s]".formatted(limit);
    }

    /** The mark of one lock. */
    private static final class Mark {

        final String lockName;

        /** Held while the mark is read and raised, and while a task runs. */
        final ReentrantLock lock = new ReentrantLock();

        /** The number of calls using this mark. Guarded by the {@link HighWaterMarks} monitor. */
        int pinCount;

        /**
         * The value of the mark, below which tokens are stale. It changes only while the mark is
         * pinned.
         */
        private long highest;

        Mark(String lockName, long highest) {
            this.lockName = lockName;
            this.highest = highest;
        }

        void raise(FencingToken token) {
            if (token.value() < highest) {
                throw new StaleTokenException(lockName, token, highest);
            }
            highest = token.value();
        }
    }
}
