package io.raftlock.cli;

import io.netty.util.NetUtil;
import io.raftlock.io.HostPort;
import io.raftlock.tls.Identity;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Options that select the CA and the lifetime of new certificates. */
final class CertificateOptions {
    private static final int MAX_DAYS = 3_650;

    /** How far certificates are backdated, because other machines' clocks may be behind. */
    private static final Duration BACKDATE = Duration.ofHours(1);

    private static final Pattern DOTTED_NUMBERS = Pattern.compile("[0-9]+[.][0-9.]*");

    private final Instant now = Instant.now();

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "How many days the certificates are valid (default: ${DEFAULT-VALUE}).")
    private int days = 365;

    @ArgGroup(exclusive = false)
    private @Nullable AuthorityFiles existing;

    private static final class AuthorityFiles {
        @Option(
                names = "--ca-cert",
                required = true,
                paramLabel = "FILE",
                description =
                        "Sign with an existing CA: its certificate in PEM, followed by those of its issuers.")
        private @Nullable Path certificate;

        @Option(
                names = "--ca-key",
                required = true,
                paramLabel = "FILE",
                description = "The unencrypted private key of that CA. It is never copied.")
        private @Nullable Path key;
    }

    /**
     * Checks the options, and returns the CA that they name, if any.
     *
     * @throws CommandException if an option is invalid, or the CA cannot sign
     */
    Optional<CertificateAuthority> existingAuthority() {
        if (days < 1 || days > MAX_DAYS) {
            throw new CommandException("found %d days, expected 1 to %d".formatted(days, MAX_DAYS));
        }
        try {
            return Optional.ofNullable(existing)
                    .map(
                            files ->
                                    CertificateAuthority.read(
                                            Objects.requireNonNull(files.certificate),
                                            Objects.requireNonNull(files.key)));
        } catch (IllegalArgumentException unusable) {
            throw new CommandException(unusable);
        }
    }

    CertificateAuthority newAuthority(String commonName) {
        return CertificateAuthority.create(
                commonName, now.minus(BACKDATE), now.plus(Duration.ofDays(MAX_DAYS)));
    }

    Identity issueForNode(CertificateAuthority authority, String id, List<String> hosts) {
        return authority.node(id, hosts, now.minus(BACKDATE), expiry(authority));
    }

    Identity issueForClient(CertificateAuthority authority, String user) {
        return authority.client(user, now.minus(BACKDATE), expiry(authority));
    }

    /** Returns when the new certificates expire, which is never after their CA. */
    Instant expiry(CertificateAuthority authority) {
        Instant requested = now.plus(Duration.ofDays(days));
        return requested.isBefore(authority.expiry()) ? requested : authority.expiry();
    }

    /**
     * Returns the address of a port on the host.
     *
     * @param host a name, or an IP address without brackets
     * @throws CommandException if a certificate cannot name the host
     */
    static HostPort requireHost(String host, int port) {
        if (host.contains(":") && !NetUtil.isValidIpV6Address(host)) {
            throw new CommandException(
                    "found host \"%s\", expected a host name or an IP address without a port"
                            .formatted(host));
        }
        if (DOTTED_NUMBERS.matcher(host).matches() && !NetUtil.isValidIpV4Address(host)) {
            throw new CommandException(
                    "found host \"%s\", expected an IP address of four numbers from 0 to 255"
                            .formatted(host));
        }
        try {
            return new HostPort(host.contains(":") ? "[" + host + "]" : host, port);
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(invalid);
        }
    }
}
