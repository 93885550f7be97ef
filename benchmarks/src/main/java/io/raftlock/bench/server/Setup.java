package io.raftlock.bench.server;

import com.hazelcast.core.Hazelcast;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.Distribution;

import org.apache.zookeeper.ZooKeeper;

import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The versions and settings with which a system was measured. Redis and etcd are asked for their
 * versions; those of Java programs are in the names of the jars that run.
 */
public record Setup(
        String label,
        String server,
        List<String> serverSettings,
        String client,
        List<String> clientSettings) {
    private static final Pattern JAR = Pattern.compile("(.+?)-(\\d.*)\\.jar");
    private static final Pattern REDIS = Pattern.compile("redis_version:(\\S+)");
    private static final Pattern ETCD = Pattern.compile("\"etcdserver\":\"([^\"]+)\"");

    public Setup {
        serverSettings = List.copyOf(serverSettings);
        clientSettings = List.copyOf(clientSettings);
    }

    /** Returns that of a system whose servers are serving. */
    public static Setup of(PeerSystem system, Tuning tuning, Servers servers) {
        return new Setup(
                system.label(),
                server(system, servers.endpoints().get(0)),
                Recipes.settings(system, tuning).stream()
                        .map(line -> "`" + line.replaceAll(" @.*", "") + "`")
                        .toList(),
                version(jarOf(system.clientClass())),
                system.clientSettings(tuning));
    }

    /** Returns that of another build of raft-lock, with its defaults. */
    public static Setup ofBuild(String label, Path nodeJar, Path clientJar) {
        return new Setup(label, version(nodeJar), List.of(), version(clientJar), List.of());
    }

    /** Returns a section of a report, with the machine and a row for each system. */
    public static String section(Collection<Setup> all) {
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "system",
                                "server",
                                "server settings",
                                "client",
                                "client settings"));
        for (Setup each : all) {
            table.row(
                    List.of(
                            each.label,
                            each.server,
                            text(each.serverSettings),
                            each.client,
                            text(each.clientSettings)));
        }
        // Set by scripts/cloud-profile.
        String delays = System.getenv("BENCH_DELAYS");
        return "### Setup\n\n%d processors, %s %s, Java %s.%s\n\n%s\n"
                .formatted(
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("java.version"),
                        delays == null ? "" : " Added delays: " + delays + ".",
                        table.text());
    }

    private static String text(List<String> settings) {
        return settings.isEmpty() ? "defaults" : String.join("; ", settings);
    }

    private static String server(PeerSystem system, String endpoint) {
        return switch (system) {
            case RAFT_LOCK, RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF, RAFT_LOCK_REDIS_PORT ->
                    version(Distribution.find().jar());
            case REDIS, REDIS_FSYNC, REDISSON, REDISSON_FAIR -> {
                try (Jedis redis = new Jedis(HostAndPort.from(endpoint))) {
                    yield "Redis " + find(REDIS, redis.info("server"));
                }
            }
            case HAZELCAST -> version(jarOf(Hazelcast.class));
            case ZOOKEEPER -> version(jarOf(ZooKeeper.class));
            case ETCD -> "etcd " + find(ETCD, AdminPage.read(endpoint, "/version").orElse(""));
        };
    }

    private static String find(Pattern version, String answer) {
        Matcher found = version.matcher(answer);
        return found.find() ? found.group(1) : "of unknown version";
    }

    private static Path jarOf(Class<?> type) {
        return Path.of(
                URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** Returns the artifact and its version, or the name of a file that has none. */
    private static String version(Path jar) {
        return JAR.matcher(String.valueOf(jar.getFileName())).replaceFirst("$1 $2");
    }
}
