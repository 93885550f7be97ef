package io.raftlock.bench.failover;

import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Setup;
import io.raftlock.bench.server.Site;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The servers and clients of one system. They are idle while other systems have their turns. Owned
 * by one thread.
 */
final class ClusterUnderFault implements AutoCloseable {
    /** How long clients are watched after service is back, in case it stalls again. */
    private static final Duration AFTERMATH = Duration.ofMillis(500);

    private static final Duration EXIT_BOUND = Duration.ofSeconds(30);

    private final Contender contender;
    private final Timing timing;
    private final Servers servers;
    private final FailoverClients clients;

    /**
     * How long each phase lasts.
     *
     * @param heat load before the first run
     * @param steady load before each fault
     * @param fault of a pause or a cut
     */
    record Timing(Duration heat, Duration steady, Duration fault) {}

    /**
     * Starts the servers with empty disks, and then the clients.
     *
     * @throws IllegalStateException if the servers form no cluster
     */
    ClusterUnderFault(Contender contender, Timing timing, Path folder, Site site)
            throws IOException {
        this.contender = contender;
        this.timing = timing;
        this.servers = contender.start(folder, site);
        try {
            Leaders.awaitAllJoined(contender.system(), servers);
            this.clients = new FailoverClients(contender, servers.endpoints());
        } catch (IOException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    Setup setup() {
        return contender.setup(servers);
    }

    void heat() throws IOException, InterruptedException {
        clients.resume();
        sleep(timing.heat());
        clients.pause();
    }

    /**
     * Lets the leader fail under load. It is back in the cluster when this returns, so that its
     * start does not slow the next system.
     *
     * @throws IllegalStateException if the cluster does not recover
     */
    Outage run(Fault fault) throws IOException, InterruptedException {
        clients.resume();
        sleep(timing.steady());
        servers.requireAlive();
        int leader = Leaders.await(contender.system(), servers);
        clients.begin();
        inject(fault, leader);
        clients.awaitService();
        sleep(AFTERMATH);
        Outage outage = clients.awaitService();
        clients.pause();
        servers.restore(leader);
        Leaders.awaitAllJoined(contender.system(), servers);
        return outage;
    }

    private void inject(Fault fault, int leader) throws InterruptedException {
        switch (fault) {
            case KILL -> servers.process(leader).kill();
            case STOP -> {
                servers.process(leader).terminate();
                servers.process(leader).awaitExit(EXIT_BOUND);
            }
            case PAUSE -> {
                servers.process(leader).pause();
                sleep(timing.fault());
                servers.process(leader).resume();
            }
            case CUT -> {
                servers.cut(leader);
                try {
                    sleep(timing.fault());
                } finally {
                    servers.mend(leader);
                }
            }
        }
    }

    private static void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
    }

    @Override
    public void close() throws IOException {
        try (servers) {
            clients.close();
        }
    }
}
