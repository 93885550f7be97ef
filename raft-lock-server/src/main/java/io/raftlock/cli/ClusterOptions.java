package io.raftlock.cli;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.Login;
import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Options that select the cluster and the credentials. */
final class ClusterOptions {
    /** The timeout of the ping in {@link #checkEncryption}. A healthy cluster responds sooner. */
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
        RaftLockClient.Builder builder = plaintextClientBuilder();
        connectionOptions().tls().ifPresent(builder::tls);
        return builder;
    }

    /**
     * Reports a mistake in the TLS options, which would otherwise leave the client retrying until
     * it times out.
     *
     * @param unavailableCode the exit code if no node's certificate can be accepted
     * @throws CommandException in that case, or if the nodes require TLS and the client does not
     *     use it
     */
    void checkEncryption(RaftLockClient client, int unavailableCode) {
        if (connectionOptions().isEncrypted()) {
            try (NodeCalls calls = connectionOptions().anonymousCalls()) {
                RejectedCertificates.check(calls, addresses(), unavailableCode);
            }
            return;
        }
        try {
            Duration unused = client.ping(PING_TIMEOUT);
        } catch (LockException unanswered) {
            // The probe throws if TLS is required. Any other failure is ignored here: if it
            // persists, the caller's next request reports it.
            try (StatusProbe probe = new StatusProbe(connectionOptions().anonymousCalls())) {
                StatusReport unused = probe.ask(connectionOptions().resolve());
            }
        }
    }

    /** Whether to fall back to plaintext for nodes that do not use TLS yet. */
    boolean isTlsOptional() {
        return connectionOptions().isTlsOptional();
    }

    /** Like {@link #clientBuilder}, but without TLS. */
    RaftLockClient.Builder plaintextClientBuilder() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(
                                addresses().stream().map(HostPort::toString).toArray(String[]::new))
                        .cluster(connectionOptions().cluster());
        connectionOptions().timeout().ifPresent(builder::requestTimeout);
        Login login = connectionOptions().login();
        return login == null
                ? builder
                : builder.credentials(new Credentials(login.user(), login.secret()));
    }

    private List<HostPort> addresses() {
        return connectionOptions().resolve().stream().map(Endpoint::address).toList();
    }
}
