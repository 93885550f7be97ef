package io.raftlock.server.relay;

/**
 * A connection between two members that delivers batches of bytes whole and in order. For use by
 * any thread. Its events and tasks run on one thread.
 */
public interface RelayWire {
    void send(byte[] batch);

    /** Whether little is waiting to be written. If not, {@link Listener#writable} follows. */
    boolean isWritable();

    /** Whether both members have proved their identity with TLS. */
    boolean isEncrypted();

    /** Schedules the task on the wire's thread, and returns an action that cancels it. */
    Runnable schedule(Runnable task, long delayMillis);

    /** Closes the wire. The listener is told after this method has returned. */
    void close();

    /** Receives the events of a wire. */
    interface Listener {
        /** May throw a {@link RuntimeException} for a malformed batch, which closes the wire. */
        void received(byte[] batch);

        void writable();

        void closed();
    }
}
