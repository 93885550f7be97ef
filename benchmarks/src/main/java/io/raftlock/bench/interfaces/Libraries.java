package io.raftlock.bench.interfaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.LeaderKey;
import io.raftlock.bench.peer.LockedMethods;
import io.raftlock.bench.peer.PeerCycle;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.client.Candidate;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LeaderListener;
import io.raftlock.client.RaftLockClient;

import org.redisson.api.RCountDownLatch;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;

import java.util.concurrent.CountDownLatch;

/** The interfaces that are Java libraries. */
public final class Libraries {
    static final int PERMITS = 3;
    static final long LEASE_SECONDS = 3_600;

    private Libraries() {}

    public static Interface java(RaftLockClient client) {
        return (type, name) ->
                switch (type) {
                    case MUTEX -> PeerLock.of(client.lock(name));
                    case SET -> PeerLock.of(client.lockSet(name + "/a", name + "/b", name + "/c"));
                    case READ -> PeerLock.of(client.readWriteLock(name).readLock());
                    case WRITE -> PeerLock.of(client.readWriteLock(name).writeLock());
                    case PERMIT -> client.semaphore(name, PERMITS)::run;
                    case LATCH -> latch(client.latch(name, 1));
                    case ELECTION -> election(client.election(name));
                };
    }

    private static PeerCycle latch(DistributedLatch latch) {
        return task -> {
            latch.countDown();
            latch.await();
            task.run();
            latch.delete();
        };
    }

    private static PeerCycle election(LeaderElection election) {
        return task -> {
            CountDownLatch elected = new CountDownLatch(1);
            LeaderListener listener =
                    new LeaderListener() {
                        @Override
                        public void onElected(FencingToken token) {
                            elected.countDown();
                        }

                        @Override
                        public void onRevoked() {}
                    };
            try (Candidate _ = election.campaign(listener)) {
                elected.await();
                task.run();
            }
        };
    }

    public static Interface annotated(RaftLockClient client) {
        LockedMethods bean = LockedMethods.on(client);
        return (type, name) ->
                switch (type) {
                    case MUTEX -> task -> bean.mutex(name, task);
                    case SET -> task -> bean.set(name, task);
                    case READ -> task -> bean.read(name, task);
                    case WRITE -> task -> bean.write(name, task);
                    case PERMIT -> task -> bean.permit(name, task);
                    case LATCH, ELECTION ->
                            throw new IllegalArgumentException("@Locked has no " + type);
                };
    }

    public static Interface redisson(RedissonClient client) {
        return (type, name) ->
                switch (type) {
                    case MUTEX -> PeerLock.of(client.getLock(name));
                    case SET ->
                            PeerLock.of(
                                    client.getMultiLock(
                                            client.getLock(name + "/a"),
                                            client.getLock(name + "/b"),
                                            client.getLock(name + "/c")));
                    case READ -> PeerLock.of(client.getReadWriteLock(name).readLock());
                    case WRITE -> PeerLock.of(client.getReadWriteLock(name).writeLock());
                    case PERMIT -> permit(client.getPermitExpirableSemaphore(name));
                    case LATCH -> latch(client.getCountDownLatch(name));
                    case ELECTION -> throw new IllegalArgumentException("Redisson has no " + type);
                };
    }

    private static PeerCycle permit(RPermitExpirableSemaphore semaphore) {
        semaphore.trySetPermits(PERMITS);
        return task -> {
            String permit = semaphore.acquire();
            task.run();
            semaphore.release(permit);
        };
    }

    /** Redisson deletes a latch when it opens. */
    private static PeerCycle latch(RCountDownLatch latch) {
        return task -> {
            latch.trySetCount(1);
            latch.countDown();
            latch.await();
            task.run();
        };
    }

    /** Offers only elections. */
    public static Interface jetcd(Client client) {
        return (_, name) -> {
            ByteSequence key = ByteSequence.from(name, UTF_8);
            long lease = client.getLeaseClient().grant(LEASE_SECONDS).join().getID();
            return task -> {
                LeaderKey leader =
                        client.getElectionClient().campaign(key, lease, key).get().getLeader();
                task.run();
                client.getElectionClient().resign(leader).get();
            };
        };
    }
}
