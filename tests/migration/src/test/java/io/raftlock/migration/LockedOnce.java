package io.raftlock.migration;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.RaftLockClient;
import io.raftlock.spring.boot.Locked;

import org.springframework.stereotype.Component;

import java.time.Duration;
import java.time.InstantSource;

@Component
class LockedOnce {
    private static final AcquireOptions WINDOW =
            AcquireOptions.defaults().minHold(Duration.ofMinutes(5));

    private final RaftLockClient client;
    private final InstantSource clock;

    LockedOnce(RaftLockClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Returns false for a duplicate, and throws while the first is still running. */
    @Locked(name = "submit/#{#key}", maxWait = "0s")
    public boolean submit(String key, Runnable work) {
        if (client.describe("submitted/" + key).isPresent()) {
            return false;
        }
        work.run(); // must commit its own transaction
        client.lock("submitted/" + key).acquire(WINDOW).close();
        return true;
    }

    /** A {@code @Scheduled} method of another bean calls {@code tick(hour(), job)}. */
    @Locked(name = "report/#{#hour}", skipIfTaken = true, minHold = "2h")
    public void tick(long hour, Runnable job) {
        if (hour == hour()) {
            job.run();
        }
    }

    public long hour() {
        return clock.millis() / 3_600_000;
    }
}
