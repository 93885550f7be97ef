package io.raftlock.cli;

import static java.util.stream.Collectors.joining;

import io.raftlock.server.config.NodeConfig.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.BootstrapPermit;
import io.raftlock.tls.Identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The folder that {@code init} writes: the files of a new cluster's nodes, clients and CA. */
final class ClusterFolder {
    private static final int SECRET_BYTES = 16;

    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String CONFIGURATION =
            """
            # All keys are explained in docs/operate/configuration.md. Paths are relative to this file.
            cluster: "%1$s"
            node-id: %2$s
            data-dir: data

            # Allows administration, so keep this file private.
            admin-secret: "%3$s"

            # For other nodes; for clients; for health and metrics; for the HTTP API and the console.
            raft-address: "%4$s"
            client-address: "%5$s"
            admin-address: "%6$s"
            api-address: "%7$s"

            # For Redis clients, once redis-address is set: as many databases as Redis has.
            redis:
              databases: 16

            # error, warn, info or debug. A change takes effect without a restart.
            log-level: info

            # To renew, run this in the folder that "raft-lock init" wrote, and copy the two files it names:
            #   raft-lock certs %9$s
            tls:
              certificate: tls/%2$s.pem
              key: tls/%2$s.key
              authority: tls/ca.pem

            members:
            %8$s
            """;

    private final Path root;
    private final String cluster;
    private final List<Member> members;
    private final ListenOptions listen;
    private final String adminSecret;

    ClusterFolder(Path root, String cluster, List<Member> members, ListenOptions listen) {
        this.root = root;
        this.listen = listen;
        this.cluster = cluster;
        this.members = List.copyOf(members);
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        adminSecret = HexFormat.of().formatHex(secret);
    }

    static String hostOf(Member member) {
        return member.client().unresolved().getHostString();
    }

    Path authorityFolder() {
        return root.resolve("ca");
    }

    Path clientFolder() {
        return root.resolve("client");
    }

    Path nodeFolder(Member member) {
        return root.resolve("nodes").resolve(hostOf(member));
    }

    Path configuration(Member member) {
        return nodeFolder(member).resolve("node.yaml");
    }

    String endpoints() {
        return members.stream().map(member -> member.client().toString()).collect(joining(","));
    }

    /** Returns the addresses of the HTTP API. */
    String urls() {
        return members.stream()
                .map(member -> "https://" + member.client().host() + ":" + listen.apiPort)
                .collect(joining(","));
    }

    /** Throws a {@link CommandException} unless the folder is missing or empty. */
    void requireUnused() throws IOException {
        boolean isUsed = Files.exists(root, LinkOption.NOFOLLOW_LINKS);
        if (Files.isDirectory(root)) {
            try (Stream<Path> entries = Files.list(root)) {
                isUsed = entries.findAny().isPresent();
            }
        }
        if (isUsed) {
            throw new CommandException(
                    "%s already exists, and init overwrites nothing: choose a new or empty folder with --out"
                            .formatted(root));
        }
    }

    /** Writes the files for applications. They trust the whole chain, as most libraries require. */
    void writeClient(CertificateAuthority authority) throws IOException {
        Files.createDirectories(root);
        // Fails if another init has begun to write here.
        Files.createDirectory(clientFolder());
        writePublic(
                clientFolder().resolve("ca.pem"),
                CertificateAuthority.certificatePem(authority.own()));
        writePublic(clientFolder().resolve("endpoints"), endpoints() + "\n");
        writePublic(clientFolder().resolve("urls"), urls() + "\n");
    }

    /** Writes the CA under the names that {@code certs} looks for. */
    void writeAuthority(CertificateAuthority authority) throws IOException {
        createPrivateFolder(authorityFolder());
        writeIdentity(authorityFolder(), "ca", authority.own());
    }

    /**
     * Writes a node's files. It trusts only the signing CA, because any server certificate from a
     * trusted CA gives access to the Raft port.
     *
     * @param renewal the arguments with which {@code certs} issues the same certificate again
     */
    void writeNode(Member member, Identity identity, CertificateAuthority authority, String renewal)
            throws IOException {
        createPrivateFolder(nodeFolder(member));
        Path tls = Files.createDirectory(nodeFolder(member).resolve("tls"));
        writeIdentity(tls, member.id(), identity);
        writePublic(tls.resolve("ca.pem"), authority.signerPem());
        write(configuration(member), configurationText(member, renewal), "rw-------");
        try {
            BootstrapPermit.give(nodeFolder(member).resolve("data"), cluster, member.id());
        } catch (NodeStartException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private String configurationText(Member self, String renewal) {
        return CONFIGURATION.formatted(
                cluster,
                self.id(),
                adminSecret,
                listen.addressOf(hostOf(self), listen.raftPort),
                listen.addressOf(hostOf(self), listen.clientPort),
                listen.addressOf(hostOf(self), listen.adminPort),
                listen.addressOf(hostOf(self), listen.apiPort),
                members.stream()
                        .map(
                                each ->
                                        "  - {id: %s, raft: \"%s\", client: \"%s\"}"
                                                .formatted(each.id(), each.raft(), each.client()))
                        .collect(joining("\n")),
                renewal);
    }

    private static void createPrivateFolder(Path folder) throws IOException {
        Files.createDirectories(Objects.requireNonNull(folder.getParent()));
        Files.createDirectory(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private static void writeIdentity(Path folder, String name, Identity identity)
            throws IOException {
        write(folder.resolve(name + ".key"), CertificateAuthority.keyPem(identity), "rw-------");
        writePublic(folder.resolve(name + ".pem"), CertificateAuthority.certificatePem(identity));
    }

    private static void writePublic(Path file, String text) throws IOException {
        write(file, text, "rw-r--r--");
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        try (OutputFile draft = OutputFile.draft(file, text)) {
            draft.attributes().setPermissions(PosixFilePermissions.fromString(permissions));
            draft.create();
        }
    }
}
