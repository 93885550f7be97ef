package com.lmax.disruptor.dsl;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.TimeoutBlockingWaitStrategy;
import com.lmax.disruptor.WaitStrategy;

import io.raftlock.queue.EventQueue;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadFactory;

/** One of the engine's queues, with its handler and its thread. Set up by one thread. */
public final class Disruptor<T> {
    private final EventFactory<T> factory;
    private final EventQueue<T> queue;
    private @Nullable EventHandler<? super T> handler;
    private @Nullable ExceptionHandler<? super T> exceptions;

    /**
     * Creates a queue without a handler.
     *
     * @param threads creates the queue's thread
     */
    public Disruptor(
            EventFactory<T> factory,
            int size,
            ThreadFactory threads,
            ProducerType producers,
            WaitStrategy waiting) {
        this.factory = factory;
        this.queue =
                new EventQueue<>(
                        size,
                        waiting instanceof TimeoutBlockingWaitStrategy,
                        this::handle,
                        threads);
    }

    /** Sets the handler. There must be exactly one. */
    @SafeVarargs
    public final EventHandlerGroup handleEventsWith(EventHandler<? super T>... handlers) {
        if (handler != null || handlers.length != 1) {
            throw new IllegalArgumentException("a queue has one handler");
        }
        handler = handlers[0];
        return new EventHandlerGroup();
    }

    /** Sets the receiver of the handler's exceptions. */
    public void setDefaultExceptionHandler(ExceptionHandler<? super T> handler) {
        exceptions = handler;
    }

    /** Starts the queue's thread. */
    public RingBuffer<T> start() {
        if (handler == null || exceptions == null) {
            throw new IllegalStateException("a queue needs a handler and an exception handler");
        }
        queue.start();
        return new RingBuffer<>(factory, queue);
    }

    /**
     * Stops the queue's thread. The engine calls this when the last event that it needs has been
     * handled.
     */
    public void shutdown() {
        queue.stop();
    }

    // An exception does not stop the queue, since the next event may repair the damage.
    private void handle(T event, boolean isLast) {
        if (handler == null || exceptions == null) {
            throw new IllegalStateException("not started");
        }
        try {
            handler.onEvent(event, 0, isLast);
        } catch (Throwable thrown) {
            exceptions.handleEventException(thrown, 0, event);
        }
    }
}
