package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.raft.storage.FileOwner;
import io.raftlock.tls.Identity;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Issues and renews the certificates of nodes and clients. */
@Command(
        name = "certs",
        description = {
            "Issues or renews a certificate and key for each node and client. Signs with the CA of --ca-cert, or else with that in the directory, which it creates if there is none.",
            "Anyone who has ca.key can issue more certificates."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock certs --out tls n1=host1 n2=host2 n3=host3 --client billing")
final class CertsCommand implements Runnable {
    /** The user that the systemd service runs as. */
    private static final String SERVICE_USER = "raft-lock";

    private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private final ObjectNode jsonResult = JsonText.object();

    @Mixin private Output output;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Output directory. It is created if it does not exist.")
    private @Nullable Path outputDirectory;

    @Parameters(
            paramLabel = "NODE=HOST",
            description =
                    "A node's id, and the host names and addresses at which others reach it,"
                            + " separated by commas.")
    private Map<String, String> nodes = Map.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "Name of a client. Can be repeated.")
    private List<String> clients = List.of();

    @Mixin private CertificateOptions certificates;

    @Override
    public void run() {
        Path directory = Objects.requireNonNull(outputDirectory);
        nodes.keySet().forEach(CertsCommand::requireFileName);
        nodes.values().forEach(CertsCommand::parseHosts);
        clients.forEach(CertsCommand::requireFileName);
        clients.forEach(this::requireNotANode);
        Optional<CertificateAuthority> existing = certificates.existingAuthority();
        try {
            createDirectory(directory.toAbsolutePath());
            jsonResult.putArray("files");
            issueCertificates(
                    directory,
                    existing.isPresent() ? existing.get() : loadOrCreateAuthority(directory));
            output.printIfJson(jsonResult);
        } catch (IOException failure) {
            throw new CommandException("%s cannot be written: %s".formatted(directory, failure));
        }
    }

    private static void requireFileName(String name) {
        if (!FILE_NAME.matcher(name).matches() || name.equals("ca")) {
            throw new CommandException(
                    "found the name \"%s\", expected 1 to 64 letters, digits, ., - or _, and not ca"
                            .formatted(name));
        }
    }

    private void requireNotANode(String client) {
        if (nodes.containsKey(client)) {
            throw new CommandException(
                    "\"%s\" names both a node and a client, whose files would overwrite each other: rename the client"
                            .formatted(client));
        }
    }

    private static List<String> parseHosts(String text) {
        List<String> hosts = List.of(text.split(",", -1));
        hosts.forEach(host -> CertificateOptions.requireHost(host, 1));
        return hosts;
    }

    private void issueCertificates(Path directory, CertificateAuthority authority)
            throws IOException {
        for (Map.Entry<String, String> node : nodes.entrySet()) {
            String id = node.getKey();
            write(
                    directory,
                    id,
                    certificates.issueForNode(authority, id, parseHosts(node.getValue())));
        }
        for (String client : clients) {
            write(directory, client, certificates.issueForClient(authority, client));
        }
    }

    private CertificateAuthority loadOrCreateAuthority(Path directory) throws IOException {
        Path certificate = directory.resolve("ca.pem");
        Path key = directory.resolve("ca.key");
        if (Files.exists(certificate)) {
            try {
                return CertificateAuthority.read(certificate, key);
            } catch (IllegalArgumentException unusable) {
                throw new CommandException(
                        "%s; to create a new CA, choose another directory"
                                .formatted(unusable.getMessage()));
            }
        }
        CertificateAuthority newAuthority =
                certificates.newAuthority(CertificateAuthority.COMMON_NAME);
        write(directory, "ca", newAuthority.own());
        output.warn(
                "created a new CA in %s, which no existing node or client trusts"
                        .formatted(directory));
        return newAuthority;
    }

    private void write(Path directory, String name, Identity identity) throws IOException {
        Path certificate = directory.resolve(name + ".pem");
        Path key = directory.resolve(name + ".key");
        try (OutputFile file = OutputFile.draft(key, CertificateAuthority.keyPem(identity))) {
            // No node needs the CA's key, so it stays with the user who runs this command.
            if (!name.equals("ca")) {
                setKeyOwner(file, key, nodes.containsKey(name));
            }
            file.replace();
        }
        try (OutputFile file =
                OutputFile.draft(certificate, CertificateAuthority.certificatePem(identity))) {
            file.attributes().setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
            file.replace();
        }
        output.messageWriter().printf("%s, %s%n", certificate, key);
        jsonResult
                .withArray("files")
                .addObject()
                .put("name", name)
                .put("certificate", certificate.toString())
                .put("key", key.toString());
    }

    /**
     * Sets the owner of a key file. If a node's key file is new and would be owned by root, the
     * service user becomes its owner instead, so that the node can read the key.
     */
    private static void setKeyOwner(OutputFile file, Path key, boolean isNodeKey)
            throws IOException {
        file.inheritOwner();
        if (isNodeKey
                && !Files.exists(key)
                && file.attributes().getOwner().getName().equals("root")) {
            try {
                file.attributes()
                        .setOwner(
                                key.getFileSystem()
                                        .getUserPrincipalLookupService()
                                        .lookupPrincipalByName(SERVICE_USER));
            } catch (UserPrincipalNotFoundException notInstalled) {
                // No service on this machine needs the key.
            }
        }
    }

    /**
     * Creates missing directories as world-readable, so that nodes can reach their files regardless
     * of the umask. Keys are protected by their own permissions.
     */
    private static void createDirectory(Path directory) throws IOException {
        if (Files.isRegularFile(directory)) {
            throw new CommandException("%s is a file: give --out a directory".formatted(directory));
        }
        if (!Files.isDirectory(directory)) {
            createDirectory(Objects.requireNonNull(directory.getParent()));
            FileOwner parentOwner = FileOwner.of(directory);
            // Check again: a path that ends in ".." exists once its parent has been created.
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory);
                Files.setPosixFilePermissions(
                        directory, PosixFilePermissions.fromString("rwxr-xr-x"));
                // When running as root, chown the new directory to the owner of its parent.
                parentOwner.take(directory);
            }
        }
    }
}
