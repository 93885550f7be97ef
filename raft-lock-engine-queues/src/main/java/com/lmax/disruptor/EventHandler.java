package com.lmax.disruptor;

/** Handles the events of a queue, one at a time. */
public interface EventHandler<T> {
    /**
     * Handles an event.
     *
     * @param sequence always 0, as the engine does not use it
     * @param endOfBatch whether no other event is known to wait
     */
    void onEvent(T event, long sequence, boolean endOfBatch) throws Exception;
}
