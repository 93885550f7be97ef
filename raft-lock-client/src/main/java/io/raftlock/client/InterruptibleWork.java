package io.raftlock.client;

import io.raftlock.client.internal.base.Revocable;

/**
 * Work on the current thread that an operator can stop. If an operator takes the hold, the thread
 * is interrupted, and the lock passes on when this is closed, or else at the deadline of the
 * operator's command. No other loss interrupts it.
 *
 * <p>This is for frameworks that run an application's code under a lock, as {@link
 * DistributedLock#run} does. Only the thread that has begun the work may use this object, and
 * nested work and shields must be closed first. Close it before you release the lock.
 */
public final class InterruptibleWork implements AutoCloseable {
    private final Interrupts.Target target = Interrupts.enter();
    private final Runnable end;

    /** Keeps interrupts from the work that was running on the thread when it was opened. */
    public interface Shield extends AutoCloseable {
        /** Delivers an interrupt that has become due, or that the work had not yet noticed. */
        @Override
        void close();
    }

    private InterruptibleWork(Object holder) {
        try {
            end =
                    holder instanceof Revocable revocable
                            ? revocable.beginWork(target::interrupt)
                            : () -> {};
        } catch (RuntimeException notHeld) {
            target.leave();
            throw notHeld;
        }
    }

    /**
     * Begins work under this thread's hold of a lock that a client has returned.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public static InterruptibleWork under(DistributedLock lock) {
        return new InterruptibleWork(lock);
    }

    /** Begins work under a grant that a client has returned. */
    public static InterruptibleWork under(LockGrant grant) {
        return new InterruptibleWork(grant);
    }

    /**
     * Shields a step that must not be interrupted, such as a commit, whichever locks this thread
     * works under. Work that begins behind the shield can still be interrupted.
     */
    public static Shield shield() {
        return Interrupts.suspend();
    }

    /**
     * Ends the interruptible part of the work, and clears its interrupt. The lock still waits for
     * {@link #close}, which any thread may call from now on.
     */
    public void finish() {
        target.leave();
    }

    /** Ends the work, as {@link #finish} does, and lets the lock pass on. */
    @Override
    public void close() {
        finish();
        end.run();
    }
}
