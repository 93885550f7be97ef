package com.lmax.disruptor;

/**
 * Tells which threads may handle the events of a queue. How its thread waits does not depend on it.
 */
public sealed interface WaitStrategy permits BlockingWaitStrategy, TimeoutBlockingWaitStrategy {}
