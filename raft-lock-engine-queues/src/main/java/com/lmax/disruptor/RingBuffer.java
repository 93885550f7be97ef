package com.lmax.disruptor;

import io.raftlock.queue.EventQueue;

/** Publishes events to a queue. For use by any thread. */
public final class RingBuffer<E> {
    private final EventFactory<E> factory;
    private final EventQueue<E> queue;

    public RingBuffer(EventFactory<E> factory, EventQueue<E> queue) {
        this.factory = factory;
        this.queue = queue;
    }

    /** Publishes an event; waits while the queue is full. */
    public void publishEvent(EventTranslator<E> translator) {
        E event = factory.newInstance();
        translator.translateTo(event, 0);
        queue.publish(event);
    }

    /** Publishes an event, or returns false if the queue is full. */
    public boolean tryPublishEvent(EventTranslator<E> translator) {
        boolean fits = hasAvailableCapacity(1);
        if (fits) {
            publishEvent(translator);
        }
        return fits;
    }

    public boolean hasAvailableCapacity(int events) {
        return queue.room() >= events;
    }

    public int getBufferSize() {
        return queue.capacity();
    }

    public long remainingCapacity() {
        return queue.room();
    }
}
