package com.lmax.disruptor;

/** Chosen for queues whose events any thread may handle. */
public final class BlockingWaitStrategy implements WaitStrategy {}
