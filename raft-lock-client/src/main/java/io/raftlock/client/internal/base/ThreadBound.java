package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

/**
 * A grant that can be told which thread works under it. Closing the client then treats it like a
 * lock of that thread, so a thread never waits for itself.
 */
public interface ThreadBound {
    /** Sets the thread, or null once any thread may be using the grant again. */
    void setWorker(@Nullable Thread thread);

    /** Binds the grant to the calling thread, unless it is an application's own implementation. */
    static void bindToThisThread(Object grant) {
        if (grant instanceof ThreadBound bound) {
            bound.setWorker(Thread.currentThread());
        }
    }
}
