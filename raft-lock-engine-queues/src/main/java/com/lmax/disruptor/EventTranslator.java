package com.lmax.disruptor;

/** Fills an event. */
public interface EventTranslator<T> {
    /**
     * Fills the event.
     *
     * @param sequence always 0, as the engine does not use it
     */
    void translateTo(T event, long sequence);
}
