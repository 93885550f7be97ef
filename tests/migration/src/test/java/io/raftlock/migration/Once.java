package io.raftlock.migration;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

record Once(RaftLockClient client, InstantSource clock) {
    private static final Duration WINDOW = Duration.ofMinutes(5);
    private static final Duration PERIOD = Duration.ofHours(1);

    /** Returns false for a duplicate. */
    boolean submit(String key, Runnable work) {
        Optional<LockGrant> first = client.lock("submit/" + key).tryAcquire(Duration.ZERO);
        first.ifPresent(
                grant -> {
                    try (grant) {
                        work.run();
                        grant.detach(WINDOW); // only after a success
                    }
                });
        return first.isPresent();
    }

    void tick(Runnable job) {
        long period = clock.millis() / PERIOD.toMillis();
        AcquireOptions once = AcquireOptions.defaults().minHold(PERIOD.multipliedBy(2));
        client.lock("report/" + period)
                .tryAcquire(Duration.ZERO, once)
                .ifPresent(
                        grant -> {
                            try (grant) {
                                if (period == clock.millis() / PERIOD.toMillis()) {
                                    job.run();
                                }
                            }
                        });
    }
}
