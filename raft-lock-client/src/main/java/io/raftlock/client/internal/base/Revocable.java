package io.raftlock.client.internal.base;

/** A lock or a grant that can stop the work under it when an operator takes its hold. */
public interface Revocable {
    /**
     * Registers work under the calling thread's hold, or the grant's.
     *
     * @param stop runs once, on any thread, if an operator takes the hold
     * @return what the work must run when it has ended
     */
    Runnable beginWork(Runnable stop);
}
