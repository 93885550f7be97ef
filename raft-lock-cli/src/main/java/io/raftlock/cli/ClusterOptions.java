package io.raftlock.cli;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Options that select the cluster and the credentials. */
final class ClusterOptions {
    /**
     * The timeout of the ping in {@link #checkCompatibility}. A healthy cluster responds sooner.
     */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    @Mixin private @Nullable ConnectionOptions connectionOptions;

    ConnectionOptions connectionOptions() {
        return Objects.requireNonNull(connectionOptions);
    }

    /**
     * Returns the admin secret, or an empty string if the caller authenticates as a user instead.
     * Throws a {@link CommandException} if the secret is needed but not configured.
     */
    String adminSecret() {
        return connectionOptions().adminSecret();
    }

    /** Like {@link #adminSecret}, but returns an empty string if no secret is configured. */
    String adminSecretIfAny() {
        return connectionOptions().adminSecretIfAny();
    }

    /** Returns a new {@link LeaderCalls} for this cluster, which the caller must close. */
    LeaderCalls openLeaderCalls() {
        List<HostPort> nodes = addresses();
        return new LeaderCalls(openCalls(), nodes);
    }

    /** Returns a new {@link NodeCalls} with the credentials, which the caller must close. */
    NodeCalls openCalls() {
        return connectionOptions().calls();
    }

    /** Returns a client builder configured with the endpoints, credentials and TLS options. */
    RaftLockClient.Builder clientBuilder() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(
                                addresses().stream().map(HostPort::toString).toArray(String[]::new))
                        .cluster(connectionOptions().cluster());
        connectionOptions().timeout().ifPresent(builder::requestTimeout);
        connectionOptions().tls().ifPresent(builder::tls);
        Login login = connectionOptions().login();
        return login == null
                ? builder
                : builder.credentials(new Credentials(login.user(), login.secret()));
    }

    /**
     * Reports a mistake in the TLS options, or nodes that are too old. Either would otherwise leave
     * the client retrying until it times out.
     *
     * @throws CommandException if waiting would not help
     */
    void checkCompatibility(RaftLockClient client) {
        try {
            Duration _ = client.ping(PING_TIMEOUT);
        } catch (LockException unanswered) {
            // The probe throws if the nodes require TLS or are too old. If another failure
            // persists, the caller's next request reports it.
            try (StatusProbe probe = new StatusProbe(connectionOptions().anonymousCalls())) {
                List<Endpoint> nodes = connectionOptions().resolve();
                Optional<String> rejection = probe.ask(nodes).rejectedCertificates();
                for (int tried = nodes.size(); rejection.isPresent(); tried += nodes.size()) {
                    if (tried >= LeaderCalls.MAX_WRONG_NODES_IN_A_ROW) {
                        throw new CommandException(ExitCode.UNAVAILABLE, rejection.get());
                    }
                    rejection = probe.ask(nodes).rejectedCertificates();
                }
            }
        }
    }

    private List<HostPort> addresses() {
        return connectionOptions().resolve().stream().map(Endpoint::address).toList();
    }
}
