package io.raftlock.bench.peer;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;

/** Curator's mutex on ZooKeeper: ephemeral sequential nodes. */
final class CuratorPeer implements Peer {
    private static final int BASE_PAUSE_MILLIS = 100;
    private static final int MOST_TRIES = 10;

    /**
     * The client gives up on a silent server after two thirds of this, and on a connection attempt
     * after one third.
     */
    private static final int SESSION_MILLIS = 3_000;

    private static final int RETRY_MILLIS = 10;

    private final CuratorFramework client;

    private CuratorPeer(CuratorFramework client) {
        this.client = client;
    }

    static CuratorPeer connect(List<String> endpoints, Tuning tuning) {
        CuratorFrameworkFactory.Builder builder =
                CuratorFrameworkFactory.builder().connectString(String.join(",", endpoints));
        CuratorFramework client =
                switch (tuning) {
                    case THROUGHPUT ->
                            builder.retryPolicy(
                                            new ExponentialBackoffRetry(
                                                    BASE_PAUSE_MILLIS, MOST_TRIES))
                                    .build();
                    // Retries are safe: the mutex finds a node whose creation was not answered,
                    // and deletes it in the background if a release fails.
                    case FAILOVER ->
                            builder.sessionTimeoutMs(SESSION_MILLIS)
                                    .connectionTimeoutMs(SESSION_MILLIS)
                                    .retryPolicy(new RetryForever(RETRY_MILLIS))
                                    .zookeeperFactory(CuratorPeer::withoutPauseBetweenRounds)
                                    .build();
                };
        client.start();
        return new CuratorPeer(client);
    }

    static List<String> settings(Tuning tuning) {
        return switch (tuning) {
            case THROUGHPUT -> List.of();
            case FAILOVER ->
                    List.of(
                            "session timeout %d ms".formatted(SESSION_MILLIS),
                            "retries after %d ms".formatted(RETRY_MILLIS),
                            "no pause after trying all servers");
        };
    }

    /**
     * The client sleeps for up to a second before each attempt to reconnect, which no setting
     * changes. Its host provider would add another second after each round of attempts.
     */
    private static ZooKeeper withoutPauseBetweenRounds(
            String servers, int sessionMillis, Watcher watcher, boolean canBeReadOnly)
            throws IOException {
        HostProvider hosts =
                new StaticHostProvider(new ConnectStringParser(servers).getServerAddresses());
        return new ZooKeeper(servers, sessionMillis, watcher, canBeReadOnly, new EagerHosts(hosts));
    }

    private record EagerHosts(HostProvider hosts) implements HostProvider {
        @Override
        public int size() {
            return hosts.size();
        }

        @Override
        public InetSocketAddress next(long spinDelay) {
            return hosts.next(0);
        }

        @Override
        public void onConnected() {
            hosts.onConnected();
        }

        @Override
        public boolean updateServerList(
                Collection<InetSocketAddress> servers, InetSocketAddress current) {
            return hosts.updateServerList(servers, current);
        }
    }

    @Override
    public void onSessionLost(Runnable action) {
        client.getConnectionStateListenable()
                .addListener(
                        (source, state) -> {
                            if (state == ConnectionState.LOST) {
                                action.run();
                            }
                        });
    }

    @Override
    public PeerLock lock(String name) {
        InterProcessMutex mutex = new InterProcessMutex(client, path(name));
        return new PeerLock() {
            @Override
            public void acquire() throws Exception {
                mutex.acquire();
            }

            @Override
            public void release() throws Exception {
                mutex.release();
            }
        };
    }

    /**
     * Nobody can ask for a ping. But each request keeps the session alive as a ping does, and this
     * one the server answers like a ping, by itself.
     */
    @Override
    public RenewablePeerLock renewableLock(String name) {
        return RenewablePeerLock.of(lock(name), () -> requireThere(path(name)));
    }

    private void requireThere(String path) throws Exception {
        if (client.checkExists().forPath(path) == null) {
            throw new IllegalStateException("ZooKeeper does not know the lock " + path);
        }
    }

    private static String path(String name) {
        return "/" + name;
    }

    @Override
    public void close() {
        client.close();
    }
}
