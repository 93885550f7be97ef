package io.raftlock.client;

import org.jspecify.annotations.Nullable;

/**
 * The interrupts that operators cause on one thread, for all {@link InterruptibleWork} that is
 * nested there. It tells them from the application's own, which it never clears. The thread and
 * those that interrupt it synchronize on this.
 */
final class Interrupts {
    /** Null while the thread runs no such work, or behind a shield. */
    private static final ThreadLocal<@Nullable Interrupts> CURRENT = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();

    /** The number of running targets. Owned by the thread. */
    private int depth;

    /** The number of running targets whose holds were taken. */
    private int stoppedCount;

    private boolean isSuspended;
    private boolean isDue;
    private boolean hasSetFlag;

    private Interrupts() {}

    /** Begins a piece of work on the calling thread. */
    static Target enter() {
        Interrupts interrupts = CURRENT.get();
        if (interrupts == null) {
            interrupts = new Interrupts();
            CURRENT.set(interrupts);
        }
        interrupts.depth++;
        return interrupts.new Target();
    }

    /** Holds back the interrupts of the calling thread's work until the result is closed. */
    static InterruptibleWork.Shield suspend() {
        Interrupts interrupts = CURRENT.get();
        if (interrupts == null) {
            return () -> {};
        }
        CURRENT.set(null);
        interrupts.setSuspended(true);
        return () -> {
            CURRENT.set(interrupts.depth > 0 ? interrupts : null);
            interrupts.setSuspended(false);
        };
    }

    private synchronized void setSuspended(boolean suspends) {
        isSuspended = suspends;
        if (suspends) {
            isDue |= withdraw();
        } else {
            deliver();
        }
    }

    private void deliver() {
        if (isDue && !isSuspended) {
            isDue = false;
            // A flag that is set already stops the work too, and must outlast it.
            if (!thread.isInterrupted()) {
                hasSetFlag = true;
                thread.interrupt();
            }
        }
    }

    /** Clears the flag if this has set it. Returns whether the work had yet to notice it. */
    private boolean withdraw() {
        boolean wasSet = hasSetFlag && Thread.interrupted();
        hasSetFlag = false;
        return wasSet;
    }

    /** One piece of work. */
    final class Target {
        private boolean isStopped;
        private boolean hasLeft;

        /** Any thread, at most once. */
        void interrupt() {
            synchronized (Interrupts.this) {
                if (!hasLeft) {
                    isStopped = true;
                    stoppedCount++;
                    isDue = true;
                    deliver();
                }
            }
        }

        /** The work's thread. Further calls do nothing. */
        void leave() {
            synchronized (Interrupts.this) {
                if (hasLeft) {
                    return;
                }
                hasLeft = true;
                if (isStopped && --stoppedCount == 0) {
                    isDue = false;
                    boolean _ = withdraw();
                }
            }
            if (--depth == 0) {
                // Cheaper than remove(), and keeps no class of this library reachable either.
                CURRENT.set(null);
            }
        }
    }
}
