package com.lmax.disruptor.dsl;

/** The place to add further handlers to a queue. The engine adds none. */
public final class EventHandlerGroup {
    EventHandlerGroup() {}
}
