package io.raftlock.server.net;

import io.raftlock.protocol.ResponseFrame;

/**
 * What carries a {@link ClientConnection}: a socket with its event loop, or a simulated one. For
 * use by any thread.
 */
public interface ClientChannel {
    /** Returns the address of the client, for logs. */
    String address();

    /** Returns the common name in the client's verified certificate, or an empty text. */
    String certificateName();

    /** Adds a frame, which goes out with the next flush. */
    void add(ResponseFrame frame);

    /** Has the event loop write the frames that were added. */
    void flush();

    /** Writes the frames that were added, on this thread. */
    void flushNow();

    /** Returns how many answers, not counting pushes, have been written. May wrap around. */
    int answersWritten();

    /**
     * Runs the task on the event loop, unless the node stops before.
     *
     * @return cancels the task
     */
    Runnable schedule(Runnable task, long delayMillis);

    void close();
}
