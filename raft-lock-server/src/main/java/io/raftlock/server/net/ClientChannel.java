package io.raftlock.server.net;

import io.raftlock.protocol.ResponseFrame;

/**
 * The transport of a {@link ClientConnection}: a socket and its event loop, or a simulation of
 * them. For use by any thread.
 */
public interface ClientChannel {
    /** Returns the address of the client, for logs. */
    String address();

    /** Returns the common name in the client's verified certificate, or an empty string. */
    String certificateName();

    /** Whether the client uses TLS. */
    default boolean isEncrypted() {
        return false;
    }

    /** Sets whether the client can do without this connection, so that a full port may close it. */
    default void setSpare(boolean isSpare) {}

    /** Queues a frame for the next flush. If it cannot be encoded, throws and queues nothing. */
    void add(ResponseFrame frame);

    /** Asks the event loop to write the queued frames. */
    void flush();

    /** Writes the queued frames, on the calling thread if the transport can. */
    default void flushNow() {
        flush();
    }

    /** Whether too much waits for the client to read it. */
    default boolean isBacklogged() {
        return false;
    }

    /**
     * Schedules the task on the event loop. The task does not run if the node stops first.
     *
     * @return an action that cancels the task
     */
    Runnable schedule(Runnable task, long delayMillis);

    void close();
}
