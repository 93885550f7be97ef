package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;

/**
 * Rejects stale fencing tokens in a service that receives a token with each request. The highest
 * token accepted for each lock, called the lock's <em>mark</em>, is kept in memory. Safe for use by
 * several threads.
 *
 * <pre>{@code
 * HighWaterMarks marks = new HighWaterMarks(client);
 * long balance = marks.call(read.lockName(), read.token(), () -> load(read));
 * marks.run(write.lockName(), write.token(), () -> store(write));
 * }</pre>
 *
 * <p>Guard a holder's reads as well as its writes. Otherwise an earlier holder can still write
 * between this holder's read and its write, and that update is lost.
 *
 * <p>A lock has no mark when it is new, after a restart, and when its mark was the least recently
 * used of too many. The guard then asks the cluster, and accepts only the token of a current
 * holder. That call waits as {@link RaftLockClient#describe} does, and needs the right {@code
 * inspect}. If the cluster cannot vouch for the token, the call throws {@link
 * UnverifiedTokenException}. So callers must hold the lock until their request is answered, and
 * must not cache it.
 *
 * <p>All requests for the same data must go through one instance. Where several processes serve
 * them, guard the data in its database.
 */
public final class HighWaterMarks {
    private static final int DEFAULT_LIMIT = 100_000;

    /** Returns only if the token belongs to a current holder of the lock. */
    private final BiConsumer<LockName, FencingToken> requireHolder;

    private final int limit;

    /** The marks that are retained or pinned. */
    private final Map<LockName, Mark> marks = new HashMap<>();

    /** The marks retained between calls, least recently used first. All of them are set. */
    private final SequencedSet<Mark> retainedMarks = new LinkedHashSet<>();

    /**
     * Creates an instance that remembers 100,000 locks.
     *
     * @param client a client of the cluster that grants the locks. The guard does not close it
     */
    public HighWaterMarks(RaftLockClient client) {
        this(client, DEFAULT_LIMIT);
    }

    /**
     * Creates an instance with the given limit.
     *
     * @param client a client of the cluster that grants the locks. The guard does not close it
     * @param limit the number of locks to remember, besides those with a call in progress
     * @throws IllegalArgumentException if the limit is not positive
     */
    public HighWaterMarks(RaftLockClient client, int limit) {
        Objects.requireNonNull(client, "client");
        this(limit, (name, token) -> new HolderCheck(client, name, token).require());
    }

    HighWaterMarks(int limit, BiConsumer<LockName, FencingToken> requireHolder) {
        if (limit <= 0) {
            throw new IllegalArgumentException("the limit must be positive, but it is " + limit);
        }
        this.limit = limit;
        this.requireHolder = requireHolder;
    }

    /**
     * Checks the token and raises the mark, without running a task. A write that the caller makes
     * afterwards may land after the write of a later holder. {@link #run} prevents that.
     *
     * @throws StaleTokenException if the guard knows of a later holder of this lock
     * @throws UnverifiedTokenException if the lock has no mark, and the cluster does not vouch for
     *     the token
     * @throws IllegalStateException if the lock has no mark, and the client is closed
     */
    public void check(String lockName, FencingToken token) {
        run(lockName, token, () -> {});
    }

    /**
     * Checks the token as {@link #check} does, and runs the task only if it is accepted. Tasks of
     * one lock run one at a time.
     *
     * @throws StaleTokenException if the guard knows of a later holder of this lock
     * @throws UnverifiedTokenException if the lock has no mark, and the cluster does not vouch for
     *     the token
     */
    public void run(String lockName, FencingToken token, Runnable task) {
        Objects.requireNonNull(task, "task");
        guard(
                lockName,
                token,
                () -> {
                    task.run();
                    return true;
                });
    }

    /**
     * As {@link #run}, for tasks with a result or a checked exception.
     *
     * @return what the task returns
     * @throws StaleTokenException if the guard knows of a later holder of this lock
     * @throws UnverifiedTokenException if the lock has no mark, and the cluster does not vouch for
     *     the token
     * @throws Exception what the task throws
     */
    public <T extends @Nullable Object> T call(
            String lockName, FencingToken token, Callable<T> task) throws Exception {
        Objects.requireNonNull(task, "task");
        return guard(lockName, token, task::call);
    }

    private <T extends @Nullable Object, E extends Exception> T guard(
            String lockName, FencingToken token, Task<T, E> task) throws E {
        Objects.requireNonNull(token, "token");
        // The cluster's answer may be outdated when it arrives. The pin keeps the token of any
        // later holder that is accepted meanwhile, for the comparison that follows.
        Mark mark = pin(new LockName(lockName));
        try {
            if (!mark.isSet()) {
                requireHolder.accept(mark.name, token);
            }
            mark.lock.lock();
            try {
                mark.raise(token);
                return task.call();
            } finally {
                mark.lock.unlock();
            }
        } finally {
            unpin(mark);
        }
    }

    /** Returns the lock's mark, and keeps it from being forgotten until {@link #unpin}. */
    private synchronized Mark pin(LockName name) {
        Mark mark = marks.computeIfAbsent(name, Mark::new);
        mark.pinCount++;
        return mark;
    }

    private synchronized void unpin(Mark mark) {
        mark.pinCount--;
        if (mark.isSet()) {
            retainedMarks.addLast(mark);
        }
        forgetIfUnused(mark);
        if (retainedMarks.size() > limit) {
            forgetIfUnused(retainedMarks.removeFirst());
        }
    }

    private void forgetIfUnused(Mark mark) {
        if (mark.pinCount == 0 && !retainedMarks.contains(mark)) {
            marks.remove(mark.name);
        }
    }

    /** Returns the number of locks that take up memory. */
    synchronized int size() {
        return marks.size();
    }

    @Override
    public String toString() {
        return "HighWaterMarks[limit %s]".formatted(limit);
    }

    private interface Task<T extends @Nullable Object, E extends Exception> {
        T call() throws E;
    }

    /** The mark of one lock. It is not set until a token has been accepted. */
    private static final class Mark {
        private static final long NOT_SET = -1;

        final LockName name;

        /** Held while the mark is raised, and while a task runs. */
        final ReentrantLock lock = new ReentrantLock();

        /** The number of calls using this mark. Guarded by the {@link HighWaterMarks} monitor. */
        int pinCount;

        /** The value below which tokens are stale. It changes only while the mark is pinned. */
        private volatile long highest = NOT_SET;

        Mark(LockName name) {
            this.name = name;
        }

        boolean isSet() {
            return highest != NOT_SET;
        }

        void raise(FencingToken token) {
            if (token.value() < highest) {
                throw new StaleTokenException(name.value(), token, highest);
            }
            highest = token.value();
        }
    }
}
