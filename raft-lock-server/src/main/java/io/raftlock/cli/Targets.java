package io.raftlock.cli;

import io.raftlock.client.TlsOptions;
import io.raftlock.protocol.Login;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.AdminSecret;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.HostPort;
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
    private static final String SECRET_VARIABLE = "RAFT_LOCK_ADMIN_SECRET";

    private final Map<String, String> environment;

    @ArgGroup private @Nullable Nodes nodes;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Connect with TLS, and trust the authorities in this PEM file. Default: as"
                            + " \"tls\" in the configuration says.")
    private @Nullable Path authority;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "PEM file with the certificate to show. Needs --key.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "PEM file with the private key of the certificate.")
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
                        "Client addresses of the nodes, separated by commas. Default: RAFT_LOCK_ENDPOINTS, else the file endpoints or node.yaml in /etc/raft-lock.")
        private @Nullable List<HostPort> endpoints;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "Configuration of any node; all members in it are asked.")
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
        return user == null && certificate == null ? adminSecret() : "";
    }

    /** Returns new connections to the nodes, for what everybody may ask. */
    NodeCalls calls() {
        return calls(null);
    }

    /** Returns new connections to the nodes, on which that user asks. */
    NodeCalls calls(@Nullable UserOptions user) {
        Login login = UserOptions.loginOf(user);
        if (!isEncrypted()) {
            return new NodeCalls(login, null, false, false);
        }
        Path trusted = trusted();
        try {
            return new NodeCalls(
                    login,
                    new TlsClient(
                            trusted == null
                                    ? PeerTrust.ofPlatform()
                                    : PeerTrust.of(new PemFile(trusted).certificates()),
                            certificate == null ? null : Identity.read(certificate, requiredKey())),
                    isTlsOptional(),
                    certificate != null);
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
        TlsOptions options = TlsOptions.defaults();
        options = trusted == null ? options : options.authority(trusted);
        return Optional.of(
                certificate == null ? options : options.certificate(certificate, requiredKey()));
    }

    private boolean isEncrypted() {
        return authority != null || certificate != null || configuredTls().isPresent();
    }

    /** Whether nodes may be asked without TLS if they do not speak it yet. */
    boolean isTlsOptional() {
        return configuredTls().filter(tls -> tls.mode() == Tls.Mode.OPTIONAL).isPresent();
    }

    private @Nullable Path trusted() {
        return authority == null ? configuredTls().map(Tls::authority).orElse(null) : authority;
    }

    private Optional<Tls> configuredTls() {

        return config().flatMap(found -> ConfigLoader.loadTls(found.file()));
    }

    private Path requiredKey() {
        if (key == null) {
            throw new CommandException(
                    ExitCode.CANNOT_START, "--cert needs --key, the file with its private key");
        }
        return key;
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
        return user == null && certificate == null ? findSecret().orElse("") : "";
    }

    private Optional<String> findSecret() {
        return config().flatMap(found -> ConfigLoader.loadAdminSecret(found.file()))
                .map(AdminSecret::value)
                .or(() -> Optional.ofNullable(environment.get(SECRET_VARIABLE)));
    }

    private CommandException noSecret() {
        Path config = config().map(NodeSource.Configuration::file).orElse(null);
        return new CommandException(
                ExitCode.CANNOT_START,
                config == null
                        ? "set the environment variable %s to the \"admin-secret\" of the nodes"
                                .formatted(SECRET_VARIABLE)
                        : ("%s has no \"admin-secret\": set the same one in the configuration"
                                        + " of each node, and restart them one after the other")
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
