package io.raftlock.chaos.security;

import io.raftlock.chaos.net.Host;
import io.raftlock.cli.CertificateAuthority;
import io.raftlock.tls.Identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** Writes the CA of a run, the certificates of its nodes and the credentials of its users. */
public final class Secrets {

    /** In both directions, and far beyond any fault of the wall clock. */
    private static final Duration VALIDITY = Duration.ofDays(365);

    private final Path folder;
    private final Instant from = Instant.now().minus(VALIDITY);
    private final Instant until = Instant.now().plus(VALIDITY);
    private final CertificateAuthority authority =
            CertificateAuthority.create(CertificateAuthority.COMMON_NAME, from, until);

    private Secrets(Path folder) {
        this.folder = folder;
    }

    /** Creates a CA, and a certificate for the host name of each node. */
    public static Secrets create(Path folder, List<String> nodes) throws IOException {
        Secrets secrets = new Secrets(Files.createDirectories(folder).toAbsolutePath());
        Files.writeString(
                folder.resolve(Security.CA),
                CertificateAuthority.certificatePem(secrets.authority.own()));
        for (String node : nodes) {
            secrets.write(
                    node, secrets.authority.node(node, List.of(node), secrets.from, secrets.until));
        }
        return secrets;
    }

    /** Lets a user authenticate with a secret. */
    public void addSecret(String user) throws IOException {
        Files.writeString(folder.resolve(user + Security.SECRET), UUID.randomUUID().toString());
    }

    /** Lets a user authenticate with a client certificate. */
    public void addCertificate(String user) throws IOException {
        write(user, authority.client(user, from, until));
    }

    private void write(String name, Identity identity) throws IOException {
        Files.writeString(
                folder.resolve(name + Security.CERTIFICATE),
                CertificateAuthority.certificatePem(identity));
        Files.writeString(
                folder.resolve(name + Security.KEY), CertificateAuthority.keyPem(identity));
    }

    /** Returns the line of a node's configuration that turns TLS on. */
    public String configuration(String node) {
        return "tls: {certificate: \"%s\", key: \"%s\", authority: \"%s\"}"
                .formatted(
                        folder.resolve(node + Security.CERTIFICATE),
                        folder.resolve(node + Security.KEY),
                        folder.resolve(Security.CA));
    }

    /** Returns a host whose programs use TLS, and the credentials of the user with its name. */
    public Host securing(Host host) {
        return host.withVariable(Security.VARIABLE, folder.resolve(host.name()).toString());
    }
}
