package io.raftlock.server.metrics;

/** The ages of the oldest hold and of the oldest wait. Each is 0 if there is none. */
public record LockAges(long holdMillis, long waitMillis) {}
