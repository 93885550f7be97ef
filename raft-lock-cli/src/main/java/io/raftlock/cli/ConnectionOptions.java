package io.raftlock.cli;

import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.connection.ClusterPin;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Login;
import io.raftlock.server.config.AdminSecret;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.server.config.ValueText;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Options that select the nodes to contact and how to connect to them. */
final class ConnectionOptions {
    static final String CA_VARIABLE = "RAFT_LOCK_CA";
    private static final String SERVER_NAME_VARIABLE = "RAFT_LOCK_SERVER_NAME";
    private static final String CLUSTER_VARIABLE = "RAFT_LOCK_CLUSTER";
    private static final String CERT_VARIABLE = "RAFT_LOCK_CERT";
    private static final String KEY_VARIABLE = "RAFT_LOCK_KEY";
    private static final String SECRET_VARIABLE = "RAFT_LOCK_ADMIN_SECRET";

    private final Map<String, String> environment;

    /** The cached login. The secret file may be a pipe, so it is read only once. */
    private @Nullable Login login;

    @ArgGroup private @Nullable Nodes nodes;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Connect with TLS and trust the CAs in this PEM file. Default: RAFT_LOCK_CA,"
                            + " or else \"tls\" in the configuration.")
    private @Nullable Path caOption;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            description =
                    "Verify the endpoints' certificates against this name instead of their host,"
                            + " as for a tunnel. Default: RAFT_LOCK_SERVER_NAME.")
    private @Nullable String serverNameOption;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description =
                    "PEM file with the client certificate. Requires --key. Default:"
                            + " RAFT_LOCK_CERT.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "PEM file with the private key of the certificate. Default: RAFT_LOCK_KEY.")
    private @Nullable Path key;

    @Option(
            names = "--cluster",
            paramLabel = "NAME|ID",
            description = "Ignore the nodes of all other clusters. Default: RAFT_LOCK_CLUSTER.")
    private @Nullable String cluster;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeoutConverter.class,
            description =
                    "How long a node may take to connect, and to answer a request. Default: 2s for its status, otherwise up to 10s.")
    private @Nullable Duration timeout;

    @ArgGroup(exclusive = false)
    private @Nullable UserOptions user;

    ConnectionOptions(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Either a list of addresses or a configuration file. */
    private static final class Nodes {
        @Option(
                names = "--endpoints",
                split = ",",
                paramLabel = "HOST:PORT",
                description =
                        "Client addresses of the nodes, separated by commas. Default: RAFT_LOCK_ENDPOINTS, RAFT_LOCK_CONFIG, or else the file endpoints or node.yaml in /etc/raft-lock.")
        private @Nullable List<HostPort> endpoints;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description =
                        "Configuration file of any node; all members listed in it are"
                                + " contacted.")
        private @Nullable Path config;
    }

    private NodeSource source() {
        if (nodes == null) {
            return NodeSource.find(environment);
        }
        return nodes.endpoints == null
                ? new NodeSource.Configuration(Objects.requireNonNull(nodes.config))
                : new NodeSource.Addresses(nodes.endpoints);
    }

    private Optional<NodeSource.Configuration> config() {
        return source() instanceof NodeSource.Configuration configuration
                ? Optional.of(configuration)
                : Optional.empty();
    }

    /** Returns the nodes to contact, from the options, the environment or a configuration file. */
    List<Endpoint> resolve() {
        return source().endpoints();
    }

    /**
     * Returns the admin secret, or an empty string if a login or a certificate identifies the
     * caller as a user.
     *
     * @throws CommandException if neither the configuration nor the environment has the secret
     */
    String adminSecret() {
        return isAnonymous() ? findAdminSecret().orElseThrow(this::noSecretError) : "";
    }

    private boolean isAnonymous() {
        return login() == null && certificate() == null;
    }

    /** Returns the login to authenticate with, or null if there is none. */
    @Nullable Login login() {
        // An explicit --cert overrides a user set in the environment.
        if (login == null && (user != null || certificate == null)) {
            login = (user == null ? new UserOptions() : user).login(this::variable).orElse(null);
        }
        return login;
    }

    /**
     * Reads an environment variable. A blank value counts as unset, so that a user can clear the
     * variable for a single command.
     */
    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    private @Nullable Path optionOrVariable(@Nullable Path option, String variable) {
        return option != null ? option : variable(variable).map(Path::of).orElse(null);
    }

    private @Nullable Path explicitCaFile() {
        return optionOrVariable(caOption, CA_VARIABLE);
    }

    private @Nullable Path certificate() {
        return optionOrVariable(certificate, CERT_VARIABLE);
    }

    private Optional<String> serverName() {
        return Optional.ofNullable(serverNameOption)
                .or(() -> variable(SERVER_NAME_VARIABLE).map(String::strip));
    }

    /** Returns the name or id of the expected cluster, or an empty string for any. */
    String cluster() {
        if (cluster != null && cluster.isBlank()) {
            throw new CommandException(
                    "--cluster is empty: give a name or an id, or omit the option");
        }
        try {
            return ClusterPin.parse(
                    cluster == null ? variable(CLUSTER_VARIABLE).orElse("") : cluster);
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(
                    (cluster == null ? CLUSTER_VARIABLE : "--cluster")
                            + ": "
                            + invalid.getMessage());
        }
    }

    /** Returns a new request sender without a login, for requests that need no rights. */
    NodeCalls anonymousCalls() {
        return callsAs(null);
    }

    /** Returns a new request sender that authenticates as the user, if there is one. */
    NodeCalls calls() {
        return callsAs(login());
    }

    private NodeCalls callsAs(@Nullable Login caller) {
        return new NodeCalls(
                new NodeCalls.Settings(
                        caller,
                        isEncrypted() ? tlsClient() : null,
                        isTlsOptional(),
                        certificate() != null,
                        cluster(),
                        timeout));
    }

    private TlsClient tlsClient() {
        Path caFile = caFile();
        Path certificateFile = certificate();
        try {
            TlsClient client =
                    new TlsClient(
                            caFile == null
                                    ? PeerTrust.ofPlatform()
                                    : PeerTrust.of(new PemFile(caFile).certificates()),
                            certificateFile == null
                                    ? null
                                    : Identity.read(certificateFile, requiredKey()));
            return serverName()
                    .map(name -> client.withServerName(name, addresses()))
                    .orElse(client);
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(invalid);
        }
    }

    private List<String> addresses() {
        return resolve().stream().map(endpoint -> endpoint.address().toString()).toList();
    }

    /** Returns a new {@link LeaderCalls} for this cluster, which the caller must close. */
    LeaderCalls openLeaderCalls() {
        List<HostPort> addresses = resolve().stream().map(Endpoint::address).toList();
        return new LeaderCalls(calls(), addresses);
    }

    /** Returns a client builder configured with the endpoints, credentials and TLS options. */
    RaftLockClient.Builder clientBuilder() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(addresses().toArray(String[]::new))
                        .cluster(cluster());
        if (timeout != null) {
            builder.requestTimeout(timeout);
        }
        if (isEncrypted()) {
            builder.tls(tlsOptions());
        }
        Login caller = login();
        return caller == null
                ? builder
                : builder.credentials(new Credentials(caller.user(), caller.secret()));
    }

    private TlsOptions tlsOptions() {
        Path caFile = caFile();
        Path certificateFile = certificate();
        TlsOptions options = TlsOptions.defaults();
        options = caFile == null ? options : options.authority(caFile);
        options = serverName().map(options::serverName).orElse(options);
        return certificateFile == null
                ? options
                : options.certificate(certificateFile, requiredKey());
    }

    /**
     * Whether to connect with TLS.
     *
     * @throws CommandException if not, although there is a server name to verify
     */
    boolean isEncrypted() {
        if (explicitCaFile() != null || certificate() != null || configuredTls().isPresent()) {
            return true;
        }
        if (serverName().isPresent()) {
            throw new CommandException(
                    "%s needs TLS: specify the cluster's CA certificate with --ca FILE or %s"
                            .formatted(
                                    serverNameOption == null
                                            ? SERVER_NAME_VARIABLE
                                            : "--server-name",
                                    CA_VARIABLE));
        }
        return false;
    }

    /**
     * Whether to fall back to plaintext for nodes that do not use TLS yet. A server name rules that
     * out.
     */
    boolean isTlsOptional() {
        return serverName().isEmpty()
                && configuredTls().filter(tls -> tls.mode() == Tls.Mode.OPTIONAL).isPresent();
    }

    private @Nullable Path caFile() {
        Path path = explicitCaFile();
        return path == null ? configuredTls().map(Tls::authority).orElse(null) : path;
    }

    private Optional<Tls> configuredTls() {
        return config().flatMap(configuration -> ConfigLoader.loadTls(configuration.file()));
    }

    private Path requiredKey() {
        Path path = optionOrVariable(key, KEY_VARIABLE);
        if (path == null) {
            throw new CommandException(
                    "--cert needs --key or RAFT_LOCK_KEY, the file with its private key");
        }
        return path;
    }

    /**
     * Returns the admin secret if it is available, for requests that require it only on some
     * clusters.
     */
    String adminSecretIfAny() {
        return isAnonymous() ? findAdminSecret().orElse("") : "";
    }

    private Optional<String> findAdminSecret() {
        return config().flatMap(configuration -> ConfigLoader.loadAdminSecret(configuration.file()))
                .map(AdminSecret::value)
                .or(() -> variable(SECRET_VARIABLE).map(ValueText::strip));
    }

    private CommandException noSecretError() {
        Path config = config().map(NodeSource.Configuration::file).orElse(null);
        return new CommandException(
                config == null
                        ? "set the environment variable %s to the \"admin-secret\" of the nodes"
                                .formatted(SECRET_VARIABLE)
                        : ("%s has no \"admin-secret\": set the same secret in the configuration"
                                        + " of each node, and restart them one at a time")
                                .formatted(config));
    }

    static final class TimeoutConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration time = Arguments.duration(text);
            if (time.toMillis() < 1 || time.compareTo(Duration.ofHours(1)) > 0) {
                throw new TypeConversionException(
                        "found \"%s\", expected 1ms to 1h".formatted(text));
            }
            return time;
        }
    }
}
