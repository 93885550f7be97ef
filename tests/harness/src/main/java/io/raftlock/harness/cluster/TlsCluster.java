package io.raftlock.harness.cluster;

import io.raftlock.harness.host.Programs;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.TlsClient;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Nodes as processes that speak TLS alone, set up with the commands of operators. */
public final class TlsCluster implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(3);

    private final ProcessCluster cluster;
    private final String host;
    private final Path files;
    private final String secret = UUID.randomUUID().toString();

    /** Starts nothing yet. What the folder had is deleted. */
    public TlsCluster(Path folder, int size, List<String> jvmFlags) {
        this(NodeSpec.HOST, folder, size, jvmFlags);
    }

    /** The nodes know each other by this host, and their certificate names no other. */
    TlsCluster(String host, Path folder, int size, List<String> jvmFlags) {
        this.host = host;
        files = folder.toAbsolutePath().resolve("tls");
        cluster =
                ProcessCluster.layOut(
                        host,
                        folder,
                        size,
                        List.of(
                                "admin-secret: " + secret,
                                "tls: {certificate: ../tls/node.pem, key: ../tls/node.key, authority: ../tls/ca.pem}"),
                        jvmFlags);
    }

    /** Starts nothing yet of one small node. */
    public TlsCluster(Path folder) {
        this(folder, 1, NodeProcess.JVM_FLAGS);
    }

    /**
     * Makes certificates, also one for the user "client", starts the nodes and waits for a leader.
     */
    public void start() {
        run(Stream.of("certs", "--out", files.toString(), "node=" + host, "--client", "client"));
        cluster.start(() -> command("status", "--wait", "150s"));
    }

    /** Replaces the nodes' certificate and key. */
    public void renewCertificate() {
        issueCertificate(files, host);
    }

    /**
     * Writes node.pem and node.key into a folder, and ca.pem unless it has one.
     *
     * @param hosts the names and addresses in the certificate, separated by commas
     */
    public static void issueCertificate(Path folder, String hosts) {
        run(Stream.of("certs", "--out", folder.toString(), "node=" + hosts));
    }

    /** Runs a command as an administrator, and returns the last line that it has printed. */
    public String command(String... words) {
        String config = nodes().get(0).spec().configFile().toString();
        return run(Stream.concat(Stream.of(words), Stream.of("--config", config)))
                .lines()
                .reduce("", (former, last) -> last);
    }

    private static String run(Stream<String> words) {
        List<String> command = Distribution.find().program(NodeProcess.JVM_FLAGS);
        words.forEach(command::add);
        return Programs.check(BOUND, command, "");
    }

    /** Returns the TLS settings of a client without a certificate. */
    public TlsClient tls() {
        return new TlsClient(PeerTrust.of(new PemFile(file("ca.pem")).certificates()), null);
    }

    /** Asks the leader to hand over to this node, and returns its response. */
    public Response transferTo(NodeProcess node) {
        return new ClusterOperator(List.of(endpoints()), secret, tls())
                .askLeader(new Request.TransferLeadership(secret, node.spec().id()));
    }

    /** Returns one of ca.pem, client.pem and client.key. */
    public Path file(String name) {
        return files.resolve(name);
    }

    public List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    public String[] endpoints() {
        return cluster.endpoints();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
