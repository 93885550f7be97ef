package io.raftlock.bench.server;

import io.raftlock.harness.host.Cleanup;
import io.raftlock.harness.host.Reason;
import io.raftlock.harness.net.NetnsLayout;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A network namespace for each server, with a cable to a switch to which this machine's own
 * network, where the clients are, is connected too. All of it goes when this is closed, and at the
 * latest when the next one is made. Owned by one thread.
 */
public final class CableNetwork implements AutoCloseable {
    private static final int NETWORKS = 256;

    private final Cleanup cleanup;
    private final NetnsLayout network;

    private CableNetwork(Cleanup cleanup, NetnsLayout network) {
        this.cleanup = cleanup;
        this.network = network;
    }

    /** Returns why cables cannot be had here, as a sentence; empty if they can. */
    public static Optional<String> missing() {
        try {
            create(1).close();
            return Optional.empty();
        } catch (IllegalStateException e) {
            return Optional.of(Reason.of(e));
        }
    }

    /**
     * Makes the namespaces and the cables for so many clusters.
     *
     * @throws IllegalStateException if this machine does not allow that
     */
    public static CableNetwork create(int clusters) {
        Cleanup.afterCrash(Cleanup.defaultFolder())
                .forEach(left -> System.err.println("left by an earlier run: " + left));
        Cleanup cleanup = Cleanup.open(Cleanup.defaultFolder());
        try {
            List<String> hosts =
                    IntStream.rangeClosed(1, clusters * Recipes.SERVERS)
                            .mapToObj(CableNetwork::host)
                            .toList();
            // Programs that run at the same time need different addresses.
            String addresses = "10.213." + ProcessHandle.current().pid() % NETWORKS;
            NetnsLayout network = NetnsLayout.create(cleanup, addresses, hosts);
            network.connectMachine(cleanup);
            return new CableNetwork(cleanup, network);
        } catch (RuntimeException e) {
            cleanup.close();
            throw e;
        }
    }

    private static String host(int number) {
        return "s" + number;
    }

    /** Returns the site of a cluster; they count from 0. */
    public Site site(int cluster) {
        return new Cluster(network, cluster * Recipes.SERVERS);
    }

    /** The hosts of one cluster, which come after so many others. */
    record Cluster(NetnsLayout network, int hostsBefore) implements Site {
        @Override
        public String address(int number) {
            return network.ports().of(host(hostsBefore + number)).address();
        }

        @Override
        public List<String> entering(int number) {
            return NetnsLayout.prefix(network.ports().of(host(hostsBefore + number)).namespace());
        }

        @Override
        public void cut(int number) {
            network.unplug(host(hostsBefore + number));
        }

        @Override
        public void mend(int number) {
            network.replug(host(hostsBefore + number));
        }
    }

    @Override
    public void close() {
        cleanup.close();
    }
}
