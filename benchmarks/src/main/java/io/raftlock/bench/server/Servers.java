package io.raftlock.bench.server;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The servers of one system, started with empty disks. They end when this is closed, and at the
 * latest with this program. Owned by one thread.
 */
public final class Servers implements AutoCloseable {
    private static final Duration STOP_BOUND = Duration.ofSeconds(10);

    private final Site site;
    private final List<Started> started = new ArrayList<>();
    private final Thread atExit = new Thread(this::killAll);

    private record Started(Launch launch, ServerProcess process) {}

    private Servers(Site site) {
        this.site = site;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /**
     * Starts them, and does not wait until they serve.
     *
     * @param folder for their data and what they print; it must not be there yet
     * @throws IOException if a file cannot be written, or a program not be started
     */
    public static Servers start(PeerSystem system, Path folder) throws IOException {
        return start(system, Tuning.THROUGHPUT, folder, new Site.Loopback());
    }

    /**
     * As {@link #start(PeerSystem, Path)}, with that tuning and at that site.
     *
     * @throws IOException if a file cannot be written, or a program not be started
     */
    public static Servers start(PeerSystem system, Tuning tuning, Path folder, Site site)
            throws IOException {
        return start(Recipes.of(system), Recipes.settings(system, tuning), folder, site);
    }

    /** As {@link #start(PeerSystem, Path)}, nodes of raft-lock with room for millions of locks. */
    public static Servers startLarge(Path folder) throws IOException {
        return start(Recipes.largeNodes(), List.of(), folder, new Site.Loopback());
    }

    /** As {@link #startLarge(Path)}, with a folder of further classes for the nodes. */
    public static Servers startLarge(Path folder, Path classes) throws IOException {
        return start(Recipes.largeNodes(classes), List.of(), folder, new Site.Loopback());
    }

    /**
     * As {@link #start(PeerSystem, Tuning, Path, Site)}, nodes of that build of raft-lock.
     *
     * @param yaml further lines for their configuration
     */
    public static Servers startBuild(Distribution build, List<String> yaml, Path folder, Site site)
            throws IOException {
        return start(Recipes.nodes(build), yaml, folder, site);
    }

    /** Starts nodes with the build's own launcher, which keeps class data in {@code cache}. */
    public static Servers launchBuild(Distribution build, Path cache, Path folder, Site site)
            throws IOException {
        return start(Recipes.launchedNodes(build, cache), List.of(), folder, site);
    }

    private static Servers start(
            List<Launch> launches, List<String> settings, Path folder, Site site)
            throws IOException {
        Servers servers = new Servers(site);
        try {
            for (Launch launch : launches) {
                servers.start(launch, settings, folder.resolve("s" + launch.number()));
            }
            return servers;
        } catch (IOException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    /** Returns host:port of each, for clients. */
    public List<String> endpoints() {
        return started.stream()
                .map(each -> hostAndPort(each.launch.number(), each.launch.port()))
                .toList();
    }

    /**
     * Checks that all still run.
     *
     * @throws LoadFailure if one has ended
     */
    public void requireAlive() {
        for (Started each : started) {
            if (!each.process.isRunning()) {
                throw new LoadFailure(
                        "server %d has ended with exit code %d: see %s"
                                .formatted(
                                        each.launch.number(),
                                        each.process.awaitExit(Duration.ZERO),
                                        each.process.logFile()));
            }
        }
    }

    /** Returns the address for clients of one; its number counts from 0. */
    public InetSocketAddress address(int server) {
        Launch launch = started.get(server).launch;
        return new InetSocketAddress(site.address(launch.number()), launch.port());
    }

    /** Returns host:port for the operators of a node of raft-lock; its number counts from 0. */
    public String adminAddress(int node) {
        return hostAndPort(node + 1, Recipes.adminPort(node + 1));
    }

    /** Returns host:port of the Redis port of a node of raft-lock; its number counts from 0. */
    public String redisAddress(int node) {
        return hostAndPort(node + 1, 27_701 + node);
    }

    /** Returns host:port of the HTTP API of a node of raft-lock; its number counts from 0. */
    public String apiAddress(int node) {
        return hostAndPort(node + 1, 27_801 + node);
    }

    /** Returns the process of one; its number counts from 0. */
    public ServerProcess process(int server) {
        return started.get(server).process;
    }

    /** Cuts one off from the others and from the clients; its site must have cables. */
    public void cut(int server) {
        site.cut(started.get(server).launch.number());
    }

    /** Mends what was cut. */
    public void mend(int server) {
        site.mend(started.get(server).launch.number());
    }

    /** Starts one again if it has ended. */
    public void restore(int server) {
        if (!process(server).isRunning()) {
            process(server).start();
        }
    }

    @Override
    public void close() {
        started.stream()
                .map(Started::process)
                .filter(ServerProcess::isRunning)
                .forEach(ServerProcess::terminate);
        try {
            started.forEach(each -> each.process.endsWithin(STOP_BOUND));
        } finally {
            killAll();
            Runtime.getRuntime().removeShutdownHook(atExit);
        }
    }

    private void killAll() {
        started.forEach(each -> each.process.kill());
    }

    private String hostAndPort(int number, int port) {
        return site.address(number) + ":" + port;
    }

    private void start(Launch launch, List<String> settings, Path folder) throws IOException {
        Files.createDirectories(folder);
        Path config = folder.resolve(launch.template());
        String text = template(launch.template()) + String.join("\n", settings) + "\n";
        Files.writeString(config, filled(text, launch, folder, config));
        // What ZooKeeper knows its own line in the configuration by.
        Files.writeString(folder.resolve("myid"), Integer.toString(launch.number()));
        List<String> command = new ArrayList<>(site.entering(launch.number()));
        launch.command().forEach(part -> command.add(filled(part, launch, folder, config)));
        String name = "server " + launch.number();
        ServerProcess process = new ServerProcess(name, command, folder.resolve("log"));
        process.start();
        started.add(new Started(launch, process));
    }

    private String filled(String text, Launch launch, Path folder, Path config) {
        String hosts = text.replace("@host@", site.address(launch.number()));
        for (int number = 1; number <= Recipes.SERVERS; number++) {
            hosts = hosts.replace("@host" + number + "@", site.address(number));
        }
        return hosts.replace("@id@", Integer.toString(launch.number()))
                .replace("@port@", Integer.toString(launch.port()))
                .replace("@folder@", folder.toString())
                .replace("@config@", config.toString());
    }

    private static String template(String name) throws IOException {
        try (InputStream in = Servers.class.getResourceAsStream("/servers/" + name)) {
            if (in == null) {
                throw new IOException("no resource servers/" + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
