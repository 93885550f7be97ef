package io.raftlock.harness.cluster;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Unchecked;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A cluster as an application meets it in production: it requires TLS, its certificate has a host
 * name and no IP address, and the application's user may only acquire the locks with one prefix.
 */
public final class LeastRightsCluster implements AutoCloseable {
    public static final String HOST = "localhost";
    public static final String USER = "app";

    private static final Duration BOUND = Duration.ofMinutes(2);

    /** Begins the names that {@link #denials} asks for in order to be denied. */
    private static final String MARKER = "audit-marker/";

    private final TlsCluster cluster;
    private final String prefix;

    /** Lays out one node, and starts nothing yet. What the folder had is deleted. */
    public LeastRightsCluster(Path folder, String prefix) {
        this(folder, prefix, 1);
    }

    /** Lays out several nodes, and starts nothing yet. What the folder had is deleted. */
    public LeastRightsCluster(Path folder, String prefix, int size) {
        cluster = new TlsCluster(HOST, folder, size, NodeProcess.JVM_FLAGS);
        this.prefix = prefix;
    }

    /** Starts the nodes, and adds the user. */
    public void start() {
        cluster.start();
        cluster.command("users", "add", "ops", "--admin");
        String secret = cluster.command("users", "add", USER);
        Unchecked.run(() -> Files.writeString(secretFile(), secret + "\n"));
        cluster.command("users", "grant", USER, "acquire", prefix);
    }

    public List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    /** Returns the addresses for clients, separated by commas. */
    public String endpoints() {
        return String.join(",", cluster.endpoints());
    }

    /** Returns the PEM file with the CA certificate. */
    public Path authority() {
        return cluster.file("ca.pem");
    }

    public Path secretFile() {
        return cluster.file(USER + ".secret");
    }

    public String secret() {
        return Unchecked.get(() -> Files.readString(secretFile())).strip();
    }

    /** Returns the variables that give a command the CA and the user. */
    public Map<String, String> environment() {
        return Map.of(
                "RAFT_LOCK_CA", authority().toString(),
                "RAFT_LOCK_USER", USER,
                "RAFT_LOCK_SECRET_FILE", secretFile().toString());
    }

    /** Returns a new client of the user, which the caller closes. */
    public RaftLockClient newClient() {
        return RaftLockClient.builder()
                .endpoints(cluster.endpoints())
                .tls(TlsOptions.defaults().authority(authority()))
                .credentials(new Credentials(USER, secret()))
                .requestTimeout(BOUND)
                .build();
    }

    /** Whether anybody holds the lock. */
    public boolean isHeld(String lock) {
        try (RaftLockClient client = newClient()) {
            return client.describe(lock).isPresent();
        }
    }

    /**
     * Returns the audit log's lines about denied requests, which show even those that an
     * application has swallowed. Nodes log in the background, so this provokes one more denial, and
     * waits for its line.
     */
    public List<String> denials() {
        String marker = MARKER + UUID.randomUUID();
        requireDenial(marker);
        Await.until(
                "the audit log has the denial of " + marker,
                BOUND,
                () ->
                        loggedDenials().stream()
                                .anyMatch(
                                        line ->
                                                line.contains(marker)
                                                        || line.endsWith("are not logged")));
        return loggedDenials().stream().filter(line -> !line.contains(MARKER)).toList();
    }

    private void requireDenial(String lock) {
        try {
            boolean _ = isHeld(lock);
        } catch (LockRefusedException refused) {
            if (refused.code() == RefusalCode.DENIED) {
                return;
            }
            throw refused;
        }
        throw new IllegalStateException("%s has rights outside %s".formatted(USER, prefix));
    }

    private List<String> loggedDenials() {
        return nodes().stream()
                .map(NodeProcess::log)
                // The last line may be incomplete.
                .flatMap(log -> log.substring(0, log.lastIndexOf('\n') + 1).lines())
                .filter(line -> line.contains(" audit - denied "))
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
