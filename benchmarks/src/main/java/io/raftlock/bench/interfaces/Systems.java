package io.raftlock.bench.interfaces;

import static io.raftlock.bench.peer.LockType.ELECTION;
import static io.raftlock.bench.peer.LockType.LATCH;
import static io.raftlock.bench.peer.LockType.MUTEX;
import static io.raftlock.bench.peer.LockType.PERMIT;
import static io.raftlock.bench.peer.LockType.READ;
import static io.raftlock.bench.peer.LockType.SET;
import static io.raftlock.bench.peer.LockType.WRITE;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.raftlock.bench.peer.LockType;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Servers;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import org.redisson.Redisson;
import org.redisson.api.RBatch;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** The clients of raft-lock, Redis and etcd, which last as long as the process. */
public final class Systems {
    /** The most operations that etcd allows in a transaction. */
    private static final int BATCH_SIZE = 128;

    private final RaftLockClient client;
    private final RedissonClient redisson;
    private final Client jetcd;
    private final List<Match> matches = new ArrayList<>();
    private final List<Peer> pools = new ArrayList<>();
    private final List<LockGrant> held = new ArrayList<>();

    /**
     * An interface of raft-lock and its nearest peer, for one type of lock.
     *
     * @param isProcess whether each hold starts a process
     */
    public record Match(
            String label,
            LockType type,
            Interface ours,
            String peerLabel,
            Interface peer,
            boolean isProcess) {}

    /** Connects to the leaders of the clusters. */
    public Systems(Servers nodes, Servers redis, Servers etcd, Path launcher) {
        int leader = Leaders.await(PeerSystem.RAFT_LOCK, nodes);
        String endpoints = String.join(",", nodes.endpoints());
        String etcdLeader = etcd.endpoints().get(Leaders.await(PeerSystem.ETCD, etcd));
        client = RaftLockClient.builder().endpoints(endpoints).build();
        redisson = redissonAt(redis.endpoints().getFirst());
        jetcd =
                Client.builder()
                        .endpoints("http://" + etcdLeader)
                        .keepaliveWithoutCalls(false)
                        .build();
        Interface java = Libraries.java(client);
        Interface onRedis = Libraries.redisson(redisson);
        add("Java", java, "Redisson", onRedis, MUTEX, SET, READ, WRITE, PERMIT, LATCH);
        add("Java", java, "jetcd", Libraries.jetcd(jetcd), ELECTION);
        add(
                "`@Locked`",
                Libraries.annotated(client),
                "Redisson",
                onRedis,
                MUTEX,
                SET,
                READ,
                WRITE,
                PERMIT);
        add(
                "HTTP",
                HttpApis.raftLock(nodes.apiAddress(leader)),
                "etcd",
                HttpApis.etcd(etcdLeader),
                MUTEX,
                READ,
                WRITE,
                PERMIT);
        add(
                "Redis port, Jedis",
                jedisAt(nodes.redisAddress(leader)),
                "Redis",
                jedisAt(redis.endpoints().getFirst()),
                MUTEX);
        add(
                "Redis port, Redisson",
                Libraries.redisson(redissonAt(nodes.redisAddress(leader))),
                "Redis",
                onRedis,
                MUTEX,
                SET);
        for (LockType type : List.of(MUTEX, READ, WRITE, PERMIT)) {
            matches.add(
                    new Match(
                            "`run`",
                            type,
                            CommandLines.raftLock(launcher, endpoints),
                            "`etcdctl`",
                            CommandLines.etcd(etcdLeader),
                            true));
        }
    }

    private void add(
            String label, Interface ours, String peerLabel, Interface peer, LockType... types) {
        for (LockType type : types) {
            matches.add(new Match(label, type, ours, peerLabel, peer, false));
        }
    }

    private static RedissonClient redissonAt(String address) {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://" + address);
        return Redisson.create(config);
    }

    private Interface jedisAt(String address) {
        Peer pool = PeerSystem.REDIS.connect(List.of(address), 0);
        pools.add(pool);
        return (_, name) -> pool.lock(name);
    }

    public List<Match> matches() {
        return List.copyOf(matches);
    }

    /** Closes the connections of the callers that have ended. */
    public void forgetLocks() {
        pools.forEach(Peer::forgetLocks);
    }

    /**
     * Makes each system hold that many other locks from now on. In the peers they are keys that
     * expire.
     */
    public void hold(int count) {
        long lease = jetcd.getLeaseClient().grant(Libraries.LEASE_SECONDS).join().getID();
        PutOption leased = PutOption.builder().withLeaseId(lease).build();
        for (List<String> names :
                IntStream.range(0, count)
                        .mapToObj(at -> "held/" + at)
                        .gather(Gatherers.windowFixed(BATCH_SIZE))
                        .toList()) {
            List<CompletableFuture<LockGrant>> grants =
                    names.stream().map(name -> client.lock(name).acquireAsync()).toList();
            RBatch batch = redisson.createBatch();
            names.forEach(
                    name ->
                            batch.getBucket(name)
                                    .setAsync(name, Duration.ofSeconds(Libraries.LEASE_SECONDS)));
            batch.execute();
            Op[] puts =
                    names.stream()
                            .map(name -> ByteSequence.from(name, UTF_8))
                            .map(key -> Op.put(key, key, leased))
                            .toArray(Op[]::new);
            jetcd.getKVClient().txn().Then(puts).commit().join();
            grants.forEach(grant -> held.add(grant.join()));
        }
    }

    /** Whether raft-lock still has the locks of {@link #hold}. */
    public boolean isHolding() {
        return held.stream().allMatch(LockGrant::isHeld);
    }
}
