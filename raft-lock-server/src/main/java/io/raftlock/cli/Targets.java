package io.raftlock.cli;

import io.raftlock.client.TlsOptions;
import io.raftlock.protocol.Login;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.AdminSecret;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.config.SecretText;
import io.raftlock.server.config.ServerConfig.Tls;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The options that name the nodes to ask, and how to connect to them. */
final class Targets {
    static final String CA_VARIABLE = "RAFT_LOCK_CA";
    private static final String CERT_VARIABLE = "RAFT_LOCK_CERT";
    private static final String KEY_VARIABLE = "RAFT_LOCK_KEY";
    private static final String SECRET_VARIABLE = "RAFT_LOCK_ADMIN_SECRET";

    private final Map<String, String> environment;

    /** Read once, as its file may be a pipe. */
    private @Nullable Login login;

    @ArgGroup private @Nullable Nodes nodes;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Connect with TLS and trust the CAs in this PEM file. Default: RAFT_LOCK_CA,"
                            + " or else \"tls\" in the configuration.")
    private @Nullable Path authority;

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

    Targets(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Either addresses or a file that has them. */
    private static final class Nodes {
        @Option(
                names = "--endpoints",
                split = ",",
                paramLabel = "HOST:PORT",
                converter = AddressConverter.class,
                description =
                        "Client addresses of the nodes, separated by commas. Default: RAFT_LOCK_ENDPOINTS, or else the file endpoints or node.yaml in /etc/raft-lock.")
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
        return source() instanceof NodeSource.Configuration found
                ? Optional.of(found)
                : Optional.empty();
    }

    List<Endpoint> resolve() {
        return source().endpoints();
    }

    /**
     * Returns what shows that the sender may administer: nothing more for a user, whom a
     * certificate names too.
     */
    String adminSecret(@Nullable UserOptions user) {
        return isAnonymous(user) ? adminSecret() : "";
    }

    private boolean isAnonymous(@Nullable UserOptions user) {
        return login(user) == null && certificate() == null;
    }

    /** Returns as whom to ask, or null for nobody in particular. */
    @Nullable Login login(@Nullable UserOptions user) {
        // A certificate among the options says who asks, whatever user the environment names.
        if (login == null && (user != null || certificate == null)) {
            login = (user == null ? new UserOptions() : user).login(this::variable).orElse(null);
        }
        return login;
    }

    /** An empty variable is like none, so that a single command can do without it. */
    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    private @Nullable Path file(@Nullable Path option, String variable) {
        return option != null ? option : variable(variable).map(Path::of).orElse(null);
    }

    private @Nullable Path authority() {
        return file(authority, CA_VARIABLE);
    }

    private @Nullable Path certificate() {
        return file(certificate, CERT_VARIABLE);
    }

    /** Returns new connections to the nodes, for what everybody may ask. */
    NodeCalls calls() {
        return callsAs(null);
    }

    /** Returns new connections to the nodes, on which that user asks. */
    NodeCalls calls(@Nullable UserOptions user) {
        return callsAs(login(user));
    }

    private NodeCalls callsAs(@Nullable Login caller) {
        if (!isEncrypted()) {
            return new NodeCalls(caller, null, false, false);
        }
        Path trusted = trusted();
        Path shown = certificate();
        try {
            return new NodeCalls(
                    caller,
                    new TlsClient(
                            trusted == null
                                    ? PeerTrust.ofPlatform()
                                    : PeerTrust.of(new PemFile(trusted).certificates()),
                            shown == null ? null : Identity.read(shown, requiredKey())),
                    isTlsOptional(),
                    shown != null);
        } catch (IllegalArgumentException wrong) {
            throw new CommandException(ExitCode.CANNOT_START, String.valueOf(wrong.getMessage()));
        }
    }

    /** Returns how a client of the nodes encrypts its connections; empty if it does not. */
    Optional<TlsOptions> tls() {
        if (!isEncrypted()) {
            return Optional.empty();
        }
        Path trusted = trusted();
        Path shown = certificate();
        TlsOptions options = TlsOptions.defaults();
        options = trusted == null ? options : options.authority(trusted);
        return Optional.of(shown == null ? options : options.certificate(shown, requiredKey()));
    }

    boolean isEncrypted() {
        return authority() != null || certificate() != null || configuredTls().isPresent();
    }

    /** Whether nodes may be asked without TLS if they do not speak it yet. */
    boolean isTlsOptional() {
        return configuredTls().filter(tls -> tls.mode() == Tls.Mode.OPTIONAL).isPresent();
    }

    private @Nullable Path trusted() {
        Path named = authority();
        return named == null ? configuredTls().map(Tls::authority).orElse(null) : named;
    }

    private Optional<Tls> configuredTls() {
        return config().flatMap(found -> ConfigLoader.loadTls(found.file()));
    }

    private Path requiredKey() {
        Path named = file(key, KEY_VARIABLE);
        if (named == null) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "--cert needs --key or RAFT_LOCK_KEY, the file with its private key");
        }
        return named;
    }

    /**
     * Returns the secret that the nodes expect from operators.
     *
     * @throws CommandException if it is not set where it has to be
     */
    String adminSecret() {
        return findSecret().orElseThrow(this::noSecret);
    }

    /**
     * Returns the secret if there is one at hand, for requests that not all clusters ask it for.
     */
    String adminSecretIfAny(@Nullable UserOptions user) {
        return isAnonymous(user) ? findSecret().orElse("") : "";
    }

    private Optional<String> findSecret() {
        return config().flatMap(found -> ConfigLoader.loadAdminSecret(found.file()))
                .map(AdminSecret::value)
                .or(() -> variable(SECRET_VARIABLE).map(SecretText::strip));
    }

    private CommandException noSecret() {
        Path config = config().map(NodeSource.Configuration::file).orElse(null);
        return new CommandException(
                ExitCode.CANNOT_START,
                config == null
                        ? "set the environment variable %s to the \"admin-secret\" of the nodes"
                                .formatted(SECRET_VARIABLE)
                        : ("%s has no \"admin-secret\": set the same secret in the configuration"
                                        + " of each node, and restart them one at a time")
                                .formatted(config));
    }

    static final class AddressConverter implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(String text) {
            try {
                return HostPort.parse(text.strip());
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage());
            }
        }
    }
}
