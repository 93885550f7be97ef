package io.raftlock.server.gateway;

import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A gateway's clock, timers and connections to its own node. Tests supply their own implementation.
 * Owned by the gateway's thread.
 */
public interface GatewayPlatform {
    long POLL_MILLIS = 10;

    long nanoTime();

    /** Schedules the task, which never runs if the gateway's thread ends first. */
    Future<?> schedule(Runnable task, long delayMillis);

    /**
     * Connects to this node's front end, as the caller. No callback runs before this method
     * returns, or inside a method of the connection.
     *
     * @param onClosed runs if the node closes the connection
     */
    Connection connect(GatewayCaller caller, Consumer<ResponseFrame> frames, Runnable onClosed);

    /**
     * Completes with the first value of the supplier that is not null, or with empty if there is
     * none in time.
     */
    default <T> CompletableFuture<Optional<T>> await(
            Supplier<@Nullable T> supplier, long timeoutNanos) {
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        poll(supplier, nanoTime() + timeoutNanos, result);
        return result;
    }

    private <T> void poll(
            Supplier<@Nullable T> supplier,
            long deadlineNanos,
            CompletableFuture<Optional<T>> result) {
        Optional<T> value = Optional.ofNullable(supplier.get());
        if (value.isPresent() || nanoTime() - deadlineNanos > 0) {
            result.complete(value);
        } else {
            schedule(() -> poll(supplier, deadlineNanos, result), POLL_MILLIS);
        }
    }

    /** Returns the internal page sizes and caps, such as the number of acquires per keep-alive. */
    default InternalLimits limits() {
        return InternalLimits.STANDARD;
    }

    /** A connection in the client protocol. */
    interface Connection {
        void send(RequestFrame frame);

        /** Closes the connection. Requests that still wait for a relay are never sent. */
        void close();
    }
}
