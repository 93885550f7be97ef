package com.lmax.disruptor;

/** Receives the exceptions of a handler. */
public interface ExceptionHandler<T> {
    void handleEventException(Throwable thrown, long sequence, T event);

    /** Never called, as nothing at the start can throw. */
    void handleOnStartException(Throwable thrown);

    /** Never called, as nothing at the end can throw. */
    void handleOnShutdownException(Throwable thrown);
}
