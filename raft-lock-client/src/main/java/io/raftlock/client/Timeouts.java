package io.raftlock.client;

import io.raftlock.client.internal.base.Durations;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Creates the exception for a task whose wait for a lock or permit timed out. */
final class Timeouts {
    private Timeouts() {}

    static TimeoutException ofLock(String name, Duration timeout) {
        return new TimeoutException(
                "the lock \"%s\" was still held by another owner after %s"
                        .formatted(name, Durations.seconds(timeout)));
    }

    static TimeoutException ofSemaphore(String name, Duration timeout) {
        return new TimeoutException(
                "no permit of the semaphore \"%s\" was available within %s"
                        .formatted(name, Durations.seconds(timeout)));
    }
}
