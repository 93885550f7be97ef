package com.lmax.disruptor.dsl;

/** How many threads publish. It has no effect: any number of threads may publish to a queue. */
public enum ProducerType {
    SINGLE,
    MULTI
}
