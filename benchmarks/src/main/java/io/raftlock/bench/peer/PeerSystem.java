package io.raftlock.bench.peer;

import java.util.List;

/** The systems that can be compared. */
public enum PeerSystem {
    RAFT_LOCK("raft-lock", true),
    /** Its lock is not fair. */
    REDISSON("Redisson on Redis", true),
    REDISSON_FAIR("Redisson's fair lock", true),
    HAZELCAST("Hazelcast CP", false),
    ZOOKEEPER("Curator on ZooKeeper", false),
    ETCD("jetcd on etcd", true);
    private final String label;
    private final boolean async;

    PeerSystem(String label, boolean async) {
        this.label = label;
        this.async = async;
    }

    /** Returns its name for people. */
    public String label() {
        return label;
    }

    /** Whether its client has methods that do not block. */
    public boolean isAsync() {
        return async;
    }

    /** Whether a caller can renew its lock, or the session, and wait for the answer. */
    public boolean canRenew() {
        return this != HAZELCAST;
    }

    /**
     * Makes a client.
     *
     * @param endpoints host:port of each server
     * @param number of the client, for its name
     */
    public Peer connect(List<String> endpoints, int number) {
        return switch (this) {
            case RAFT_LOCK -> RaftLockPeer.connect(endpoints, "bench-" + number);
            case REDISSON -> RedissonPeer.connect(endpoints, false);
            case REDISSON_FAIR -> RedissonPeer.connect(endpoints, true);
            case HAZELCAST -> HazelcastPeer.connect(endpoints);
            case ZOOKEEPER -> CuratorPeer.connect(endpoints);
            case ETCD -> EtcdPeer.connect(endpoints);
        };
    }
}
