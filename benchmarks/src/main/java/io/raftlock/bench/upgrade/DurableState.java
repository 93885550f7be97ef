package io.raftlock.bench.upgrade;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Credentials;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.harness.cluster.Distribution;

import java.time.Duration;

/**
 * The state that belongs to no session, and so outlives a restore too: users, a quota, a resized
 * semaphore, latches and reservations.
 *
 * @param user who may acquire all locks
 * @param detached one of the reservations
 */
record DurableState(Credentials user, DetachedHold detached) {
    private static final Duration LONG = Duration.ofHours(2);

    static DurableState create(MixedCluster cluster, Distribution build) {
        // Releases up to 0.5.0 have no such option, and make the first user an administrator
        // anyway.
        if (cluster.command(build, "users", "add", "--help").contains("--admin ")) {
            cluster.command(build, "users", "add", "ops", "--admin");
        } else {
            cluster.command(build, "users", "add", "ops");
        }
        Credentials user = cluster.addUser(build, "app");
        cluster.command(build, "quotas", "set", "locks", "1", "--prefix", "limited/");
        // Never reached, but the load is counted against it.
        cluster.command(build, "quotas", "set", "locks", "100000", "--each-client");
        try (RaftLockClient client = cluster.client().credentials(user).build()) {
            client.semaphore("durable/resized", 5).resize(2);
            client.latch("durable/open", 1).countDown();
            client.latch("durable/closed", 3).countDown();
            client.lock("durable/min-hold")
                    .acquire(AcquireOptions.defaults().minHold(LONG))
                    .release();
            return new DurableState(user, client.lock("durable/detached").acquire().detach(LONG));
        }
    }

    /** Checks that all of it is in force. Takes up the detached hold, so once for each cluster. */
    void verify(MixedCluster cluster) {
        try (RaftLockClient client = cluster.client().credentials(user).build();
                RaftLockClient stranger = cluster.client().build()) {
            // Also waits for the grace period of a restored cluster.
            Expect.completes(client.lock("limited/1").acquireAsync(), "the user gets a lock");
            Expect.that(
                    isRefused(client, "limited/2", RefusalCode.LIMIT_REACHED),
                    "the quota is in force");
            Expect.that(
                    isRefused(stranger, "any", RefusalCode.DENIED),
                    "a client without credentials is denied");

            DistributedSemaphore resized = client.semaphore("durable/resized", 5);
            Expect.that(
                    resized.tryAcquire(2, Duration.ZERO).isPresent()
                            && resized.tryAcquire(1, Duration.ZERO).isEmpty(),
                    "the resized semaphore has 2 permits");
            Expect.that(client.latch("durable/open", 1).remaining() == 0, "a latch stays open");
            Expect.that(
                    client.latch("durable/closed", 3).remaining() == 2, "a latch keeps its count");
            Expect.that(
                    client.lock("durable/min-hold").tryAcquire(Duration.ZERO).isEmpty(),
                    "a minimum hold keeps its lock taken");
            Expect.that(client.takeUp(detached).isPresent(), "the detached hold can be taken up");
        }
    }

    private static boolean isRefused(RaftLockClient client, String name, RefusalCode code) {
        try {
            client.lock(name).tryAcquire(Duration.ZERO).ifPresent(LockGrant::release);
            return false;
        } catch (LockRefusedException refused) {
            return refused.code() == code;
        }
    }
}
