package io.raftlock.cli;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.netty.util.NetUtil;
import io.raftlock.io.HostPort;
import io.raftlock.server.config.MemberRules;
import io.raftlock.server.config.NodeConfig.Member;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the files of a new cluster with TLS, and prints what to do with them. */
@Command(
        name = "init",
        description = {
            "Prepares a secure cluster. Writes a folder for each node that is ready to copy and start, and the endpoints, the HTTP URLs and the CA certificate for applications.",
            "It contacts no machine, and overwrites nothing."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock init prod lock1.example.org lock2.example.org lock3.example.org",
            "  raft-lock init prod host1 host2 host3 --ca-cert ca.pem --ca-key ca.key"
        })
final class InitCommand implements Runnable {

    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String NEXT_STEPS =
            """

            1. Copy each node's folder to its machine:
            %s
            2. On each machine, start the node:
                 raft-lock server --config node/node.yaml
            3. Wait for the cluster:
                 export RAFT_LOCK_CONFIG=%s
                 raft-lock status --wait 2m
            4. Add an administrator, and a user for each application:
                 (umask 077; set -C; raft-lock users add ops --admin >ops.secret)
                 (umask 077; set -C; raft-lock users add billing >billing.secret)
                 raft-lock users grant billing acquire orders/
            5. Give the application its secret and the files in %s.

            The certificates expire on %s. See docs/operate/production.md.""";

    @Mixin private Output output;

    @Mixin private CertificateOptions certificates;
    @Mixin private ListenOptions listen;

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "The name of the cluster.")
    private String cluster = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "HOST",
            description =
                    "The host name or IP address of each node, at which other nodes and clients reach it. Use three or five.")
    private List<String> hosts = List.of();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "A new or empty folder for the files. Default: the name of the cluster.")
    private @Nullable Path out;

    @Option(
            names = "--alias",
            paramLabel = "HOST",
            description =
                    "Another name for all certificates, such as that of a load balancer. Can be repeated.")
    private List<String> aliases = List.of();

    @Override
    public void run() {
        listen.check(hosts);
        List<Member> members = members();
        aliases.forEach(alias -> address(alias, listen.clientPort));
        MemberRules.check(cluster, members);
        List<String> warnings = MemberRules.warnings(members.size());
        Optional<CertificateAuthority> existing = certificates.existingAuthority();
        CertificateAuthority authority = existing.orElseGet(this::newAuthority);
        Path root = Objects.requireNonNullElseGet(out, () -> Path.of(cluster));
        ClusterFolder folder = new ClusterFolder(root, cluster, members, listen);
        try {
            folder.requireUnused();
            folder.writeClient(authority);
            if (existing.isEmpty()) {
                folder.writeAuthority(authority);
            }
            for (Member member : members) {
                List<String> names =
                        Stream.concat(Stream.of(ClusterFolder.hostOf(member)), aliases.stream())
                                .toList();
                String renewal =
                        "%s %s=%s"
                                .formatted(
                                        existing.isEmpty()
                                                ? "--out ca"
                                                : "--out renewed --ca-cert FILE --ca-key FILE",
                                        member.id(),
                                        String.join(",", names));
                folder.writeNode(
                        member,
                        certificates.issueForNode(authority, member.id(), names),
                        authority,
                        renewal);
            }
        } catch (IOException failure) {
            throw new CommandException(
                    "%s cannot be written (%s): choose another folder with --out"
                            .formatted(root, failure));
        }
        warnings.forEach(output::warn);
        report(folder, members, existing.isEmpty(), certificates.expiry(authority));
    }

    private CertificateAuthority newAuthority() {
        // X.509 limits a common name to 64 characters.
        return certificates.newAuthority("raft-lock CA %.51s".formatted(cluster));
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        Set<String> machines = new HashSet<>();
        for (String host : hosts) {
            HostPort raft = address(host, listen.raftPort);
            if (!machines.add(canonicalHost(raft))) {
                throw new CommandException(
                        "found host \"%s\" a second time, expected a machine for each node: to try a cluster on one machine, run bin/cluster start"
                                .formatted(host));
            }
            members.add(
                    new Member("n" + (members.size() + 1), raft, address(host, listen.clientPort)));
        }
        return members;
    }

    /** Returns one text for all spellings of an IP address. Resolves no name. */
    private static String canonicalHost(HostPort address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return literal == null ? address.host() : literal.getHostAddress();
    }

    private static HostPort address(String host, int port) {
        HostPort address = CertificateOptions.requireHost(host, port);
        try {
            // Stricter, because the host also names a folder.
            TlsClient.requireServerName(host);
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(
                    "found host \"%s\", expected a host name or an IP address".formatted(host));
        }
        return address;
    }

    private void report(
            ClusterFolder folder, List<Member> members, boolean hasAuthority, Instant expiry) {
        ObjectNode json =
                JsonText.object()
                        .put("cluster", cluster)
                        .put("endpoints", folder.endpoints())
                        .put("urls", folder.urls())
                        .put("client", folder.clientFolder().toString())
                        .put("ca", hasAuthority ? folder.authorityFolder().toString() : null)
                        .put("expires", expiry.toString());
        ArrayNode nodes = json.putArray("nodes");
        List<String> text = new ArrayList<>();
        for (Member member : members) {
            nodes.addObject()
                    .put("id", member.id())
                    .put("host", ClusterFolder.hostOf(member))
                    .put("folder", folder.nodeFolder(member).toString());
            text.add(
                    "%s: configuration, certificate and key of the node %s"
                            .formatted(folder.nodeFolder(member), member.id()));
        }
        text.add(
                folder.clientFolder()
                        + ": endpoints, HTTP URLs and CA certificate for applications");
        if (hasAuthority) {
            text.add(folder.authorityFolder() + ": the CA and its key; keep it off the nodes");
        }
        text.add(nextSteps(folder, members, expiry));
        output.print(json, text);
    }

    private static String nextSteps(ClusterFolder folder, List<Member> members, Instant expiry) {
        return NEXT_STEPS.formatted(
                members.stream()
                        .map(
                                member ->
                                        "     scp -rp %s %s:node"
                                                .formatted(
                                                        shellWord(folder.nodeFolder(member)),
                                                        member.client().host()))
                        .collect(joining("\n")),
                shellWord(folder.configuration(members.get(0)).toAbsolutePath()),
                folder.clientFolder(),
                LocalDate.ofInstant(expiry, ZoneOffset.UTC));
    }

    private static String shellWord(Path path) {
        // Without the dot, scp would take the text before a colon for a host.
        String text = (path.isAbsolute() || !path.toString().contains(":") ? "" : "./") + path;
        return text.matches("[\\w./:-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
