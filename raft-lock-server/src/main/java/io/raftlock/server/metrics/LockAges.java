package io.raftlock.server.metrics;

/**
 * The ages of the oldest hold and of the oldest wait. Each is 0 if there is none.
 *
 * @param oldestLock the name of the lock with the oldest hold, or empty. Only for those who may
 *     inspect it
 */
public record LockAges(long holdMillis, long waitMillis, String oldestLock) {}
