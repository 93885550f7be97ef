package com.lmax.disruptor;

/** Creates empty events, which their publishers fill. */
public interface EventFactory<T> {
    T newInstance();
}
