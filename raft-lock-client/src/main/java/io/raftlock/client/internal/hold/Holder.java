package io.raftlock.client.internal.hold;

import io.raftlock.client.LockGrant;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.function.Predicate;

/**
 * The thread or the grant that can release a hold. The reference is weak, so that the client can
 * detect when nobody can release the hold any more.
 */
public final class Holder extends WeakReference<Object> {
    /** The thread's name, or null if the holder is a grant. */
    private final @Nullable String threadName;

    /** Identifies the thread in thread dumps, since virtual threads seldom have names. */
    private final long threadId;

    /** The thread that works under a grant, if it is known. */
    private volatile @Nullable Thread worker;

    private Holder(Object holder, @Nullable String threadName, long threadId) {
        super(holder);
        this.threadName = threadName;
        this.threadId = threadId;
    }

    public static Holder thisThread() {
        Thread thread = Thread.currentThread();
        return new Holder(thread, thread.getName(), thread.threadId());
    }

    public static Holder of(LockGrant grant) {
        return new Holder(grant, null, 0);
    }

    public void setWorker(@Nullable Thread thread) {
        worker = thread;
    }

    /**
     * Whether somebody may still be working under the hold.
     *
     * @param isWorking tests the holder's thread, if that is known
     */
    boolean mayBeWorking(Predicate<Thread> isWorking) {
        Thread thread = isThread() ? (Thread) get() : worker;
        return !isGone() && (thread == null || isWorking.test(thread));
    }

    boolean isThread() {
        return threadName != null;
    }

    /** Whether the thread has ended or the grant has been garbage collected. */
    boolean isGone() {
        // Avoids get() for a grant: repeated calls may keep it from being garbage collected.
        return refersTo(null)
                || (threadName != null && get() instanceof Thread thread && !thread.isAlive());
    }

    /** Returns a log message that says how the hold was abandoned. */
    String describeAbandoned(Hold hold) {
        return threadName != null
                ? "thread \"%s\" (#%s) has ended without unlocking \"%s\"; unlock in a finally block"
                        .formatted(threadName, threadId, hold.name())
                : "a grant of \"%s\" (token %s) was garbage collected without being released; use try-with-resources, or release it when the work is done"
                        .formatted(hold.name(), hold.token().value());
    }
}
