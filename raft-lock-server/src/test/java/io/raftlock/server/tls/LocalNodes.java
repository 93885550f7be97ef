package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeSpec;
import io.raftlock.harness.cluster.NodeYaml;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.tls.Identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** A cluster in this process, with all ports and with TLS. */
public final class LocalNodes implements AutoCloseable {
    static final String SECRET = "only for tests";

    private final Path folder = Files.createTempDirectory("local-nodes");
    private final TrialFiles files = TrialFiles.in(folder);
    private final List<Map<Port, Integer>> ports = new ArrayList<>();
    private final List<RaftLockServer> nodes = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    /**
     * Starts the nodes, and waits for a leader.
     *
     * @param mode the value of tls.mode
     * @param settings further lines of the configuration
     */
    public LocalNodes(int size, String mode, String... settings) throws Exception {
        this(
                size,
                files -> files.write("node", files.node(TrialFiles.TOMORROW)),
                "mode: " + mode,
                settings);
    }

    /**
     * @param issuer writes node.pem and node.key
     * @param tls a further key of tls, with its value
     */
    LocalNodes(int size, Consumer<TrialFiles> issuer, String tls, String... settings)
            throws Exception {
        issuer.accept(files);
        LoopbackPorts free = new LoopbackPorts();
        for (int node = 0; node < size; node++) {
            ports.add(
                    Stream.of(Port.values())
                            .collect(Collectors.toMap(port -> port, port -> free.next())));
        }
        List<FutureTask<RaftLockServer>> starts =
                IntStream.range(0, size)
                        .mapToObj(node -> new FutureTask<>(() -> start(node, tls, settings)))
                        .toList();
        starts.forEach(start -> new Thread(start).start());
        for (FutureTask<RaftLockServer> start : starts) {
            nodes.add(start.get());
        }
        leader();
    }

    private RaftLockServer start(int node, String tls, String... settings) throws Exception {
        String yaml =
                NodeYaml.of(
                        spec(node),
                        IntStream.range(0, ports.size()).mapToObj(this::spec).toList(),
                        List.of(
                                String.join("\n", settings),
                                "admin-secret: " + SECRET,
                                "api-address: %s:%d"
                                        .formatted(RawCaller.HOST, port(node, Port.API)),
                                "tls: {certificate: node.pem, key: node.key, authority: ca.pem, %s}"
                                        .formatted(tls)));
        Files.writeString(config(node), yaml);
        return start(node);
    }

    private RaftLockServer start(int node) throws Exception {
        NodeConfig config = ConfigLoader.of(config(node)).node();
        return RaftLockServer.start(config, (what, cause) -> failures.add(what + ": " + cause));
    }

    /** Restarts a node with what its file says now, and waits until it knows a leader. */
    void restart(int node) throws Exception {
        nodes.get(node).close();
        nodes.set(node, start(node));
        Await.until("the node serves", Patience.LONG, () -> nodes.get(node).health().isServing());
    }

    private NodeSpec spec(int node) {
        Map<Port, Integer> own = ports.get(node);
        return new NodeSpec(
                "n" + node,
                own.get(Port.RAFT),
                own.get(Port.CLIENT),
                own.get(Port.ADMIN),
                folder.resolve("n" + node));
    }

    public Path config(int node) {
        return folder.resolve("n" + node + ".yaml");
    }

    TrialFiles files() {
        return files;
    }

    int leader() {
        return Await.value(
                "a node leads",
                Patience.LONG,
                () ->
                        IntStream.range(0, nodes.size())
                                .boxed()
                                .filter(node -> nodes.get(node).health().text().contains(" leads "))
                                .findFirst());
    }

    /** Returns who leads in which term. */
    String leadership() {
        assertThat(failures).isEmpty();
        return nodes.get(leader()).health().text().split(";", 2)[0];
    }

    /** Connects to the leader, without TLS. */
    RawCaller call(Port port) throws IOException {
        return call(leader(), port);
    }

    RawCaller call(int node, Port port) throws IOException {
        return RawCaller.to(port(node, port));
    }

    int port(int node, Port port) {
        return ports.get(node).get(port);
    }

    /** Connects to the leader, and shows the certificate. */
    RawCaller call(Port port, Identity shown) throws Exception {
        SSLContext tls = files.context(shown);
        return call(port).secured(tls, RawCaller.HOST);
    }

    /** Returns where a node that does not lead serves the API and the console. */
    public String apiUrlOfAFollower() {
        return "https://%s:%d"
                .formatted(RawCaller.HOST, port((leader() + 1) % nodes.size(), Port.API));
    }

    public String[] endpoints() {
        return IntStream.range(0, nodes.size())
                .mapToObj(node -> spec(node).clientAddress())
                .toArray(String[]::new);
    }

    /** Returns a client that has this name, also in its certificate. */
    public RaftLockClient.Builder client(String name) {
        if (Files.notExists(files.key(name))) {
            files.write(name, files.user(name));
        }
        return RaftLockClient.builder()
                .endpoints(endpoints())
                .clientName(name)
                .sessionTtl(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofSeconds(30))
                .tls(files.trusted().certificate(files.certificate(name), files.key(name)));
    }

    /**
     * Adds a user with a certificate, who may acquire the locks under its name. The first one may
     * do everything.
     */
    public void addUser(String name) throws Exception {
        change(new UserChange.Add(name, ""));
        change(new UserChange.Grant(name, new Right(Right.Action.ACQUIRE, name + "/")));
    }

    /** Asks again while the leader changes, or does not know yet that all nodes can read users. */
    public void change(UserChange change) throws Exception {
        SSLContext tls = files.context(files.user("ops"));
        Await.until(
                "the leader takes " + change,
                Patience.LONG,
                () -> {
                    try (RawCaller caller = call(Port.CLIENT).secured(tls, RawCaller.HOST)) {
                        caller.ask(RawCaller.HELLO);
                        return caller.ask(new Request.ChangeUser(SECRET, change))
                                instanceof Response.Done;
                    } catch (IOException broken) {
                        throw new UncheckedIOException(broken);
                    }
                });
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(RaftLockServer::close);
        Folders.delete(folder);
        assertThat(failures).isEmpty();
    }
}
