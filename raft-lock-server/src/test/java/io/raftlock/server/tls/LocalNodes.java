package io.raftlock.server.tls;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.tls.Identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

import javax.net.ssl.SSLContext;

/** A {@link LocalCluster} with TLS, and the certificates of its nodes and users. */
public final class LocalNodes implements AutoCloseable {
    static final String SECRET = LocalCluster.ADMIN_SECRET;

    private final Path folder = Files.createTempDirectory("local-nodes");
    private final TrialFiles files = TrialFiles.in(folder);
    private final LocalCluster cluster;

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
        this(issuer, tls, builder -> builder.nodes(size).settings(settings));
    }

    LocalNodes(Consumer<TrialFiles> issuer, String tls, Consumer<LocalCluster.Builder> layout)
            throws Exception {
        issuer.accept(files);
        LocalCluster.Builder builder = LocalCluster.in(folder);
        layout.accept(builder);
        cluster =
                builder.settings(
                                "tls: {certificate: node.pem, key: node.key, authority: ca.pem, %s}"
                                        .formatted(tls))
                        .start();
    }

    /** Restarts a node with what its file says now, and waits until it knows a leader. */
    void restart(int node) {
        cluster.stop(node);
        cluster.heal();
    }

    public Path config(int node) {
        return cluster.configFile(node);
    }

    LocalCluster cluster() {
        return cluster;
    }

    TrialFiles files() {
        return files;
    }

    int leader() {
        return cluster.leader();
    }

    boolean leads(int node) {
        return cluster.health(node).contains(" leads ");
    }

    /** Returns who leads in which term. */
    String leadership() {
        return cluster.health(leader()).split(";", 2)[0];
    }

    /** Connects to the leader, without TLS. */
    RawCaller call(Port port) throws IOException {
        return call(leader(), port);
    }

    RawCaller call(int node, Port port) throws IOException {
        return RawCaller.to(port(node, port));
    }

    int port(int node, Port port) {
        NodeConfig config = cluster.config(node);
        return switch (port) {
            case RAFT -> config.raftAddress().port();
            case CLIENT -> config.clientAddress().port();
            case ADMIN -> config.adminAddress().orElseThrow().port();
            case API -> config.apiAddress().orElseThrow().port();
        };
    }

    /** Connects to the leader, and shows the certificate. */
    RawCaller call(Port port, Identity shown) throws Exception {
        SSLContext tls = files.context(shown);
        return call(port).secured(tls, RawCaller.HOST);
    }

    /** Returns where a node that does not lead serves the API and the console. */
    public String apiUrlOfAFollower() {
        return cluster.url(cluster.follower(1));
    }

    public String[] endpoints() {
        return cluster.endpoints();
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
        cluster.running().forEach(cluster::stop);
        Folders.delete(folder);
        cluster.close();
    }

    /** Replaces the nodes' certificate, which they load within seconds. */
    public void renewUntil(Instant expiry) {
        files().write("node", files().node(expiry));
    }
}
