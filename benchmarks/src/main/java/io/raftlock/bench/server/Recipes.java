package io.raftlock.bench.server;

import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;
import io.raftlock.cli.Main;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Programs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How the servers of each system are started: three of each, but one of Redis. Their configurations
 * are resources of this module, in the folder {@code servers}, and have addresses and members. All
 * else is in {@link #settings}.
 */
public final class Recipes {
    /** The same for all that run on a Java virtual machine. */
    private static final String HEAP = "-Xmx512m";

    /** Each pause of the collector is a line of the log. */
    private static final List<String> LARGE = List.of("-Xmx3g", "-Xlog:gc");

    /** As {@code scripts/raft-lock} starts a node. */
    public static final List<String> NODE_OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:-UsePerfData",
                    "-XX:MetaspaceSize=128m",
                    "-XX:Tier3InvocationThreshold=30",
                    "-XX:Tier0InvokeNotifyFreqLog=5",
                    "-XX:InlineSmallCode=1000");

    /** The same, with the default heap. */
    public static final List<String> DEFAULT_NODE =
            Stream.concat(Stream.of(HEAP), NODE_OPTIONS.stream()).toList();

    private static final Pattern MALLOC_DEFAULT = Pattern.compile("(MALLOC_\\w+):-(\\d+)");

    static final int SERVERS = 3;

    private Recipes() {}

    /** Returns what is missing here to run the system, as a sentence; empty if nothing is. */
    public static Optional<String> missing(PeerSystem system) {
        return switch (system) {
            case RAFT_LOCK, RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF, RAFT_LOCK_REDIS_PORT ->
                    Distribution.findIfBuilt().isPresent()
                            ? Optional.empty()
                            : Optional.of(
                                    "the node is not built: run scripts/bench, or mvn package");
            case REDIS, REDIS_FSYNC, REDISSON, REDISSON_FAIR ->
                    missing("redis-server", "redis-server");
            case ETCD -> missing("etcd", "etcd-server");
            case HAZELCAST, ZOOKEEPER -> Optional.empty();
        };
    }

    private static Optional<String> missing(String program, String debianPackage) {
        return onPath(program)
                ? Optional.empty()
                : Optional.of(
                        "there is no %s on the PATH: apt-get install %s"
                                .formatted(program, debianPackage));
    }

    public static boolean onPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /**
     * Returns the lines that are added to the configuration of each server. For failover, followers
     * miss their leader after 800 ms, which is the election timeout of raft-lock.
     */
    static List<String> settings(PeerSystem system, Tuning tuning) {
        return switch (system) {
            case RAFT_LOCK, RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF, RAFT_LOCK_REDIS_PORT ->
                    tuning == Tuning.THROUGHPUT
                            ? List.of(
                                    "redis-address: @host@:2770@id@",
                                    "api-address: @host@:2780@id@")
                            : List.of();
            case HAZELCAST -> List.of();
            case REDIS -> List.of("save \"\"", "appendonly no");
            case REDIS_FSYNC -> List.of("save \"\"", "appendonly yes", "appendfsync always");
            case REDISSON, REDISSON_FAIR ->
                    List.of("save \"\"", "appendonly yes", "appendfsync everysec");
            case ZOOKEEPER ->
                    tuning == Tuning.FAILOVER
                            ? List.of("tickTime=200", "initLimit=10", "syncLimit=4")
                            : List.of("tickTime=2000", "initLimit=10", "syncLimit=5");
            case ETCD ->
                    tuning == Tuning.FAILOVER
                            ? List.of(
                                    "heartbeat-interval: 80",
                                    "election-timeout: 800",
                                    "pre-vote: true")
                            : List.of();
        };
    }

    static List<Launch> of(PeerSystem system) {
        return switch (system) {
            case RAFT_LOCK, RAFT_LOCK_ASYNC_RELEASE, RAFT_LOCK_HAND_OFF, RAFT_LOCK_REDIS_PORT ->
                    nodes(Distribution.find());
            case REDISSON, REDISSON_FAIR -> List.of(redis(26_379));
            case REDIS -> List.of(redis(26_380));
            case REDIS_FSYNC -> List.of(redis(26_381));
            case HAZELCAST ->
                    three(
                            number ->
                                    new Launch(
                                            number,
                                            "hazelcast.xml",
                                            Programs.java(
                                                    Stream.concat(
                                                                    system.jvmOptions().stream(),
                                                                    Stream.of(
                                                                            HEAP,
                                                                            "-Dhazelcast.config=@config@"))
                                                            .toList(),
                                                    "com.hazelcast.core.server.HazelcastMemberStarter",
                                                    List.of()),
                                            25_700 + number));
            case ZOOKEEPER ->
                    three(
                            number ->
                                    new Launch(
                                            number,
                                            "zookeeper.cfg",
                                            Programs.java(
                                                    List.of(HEAP),
                                                    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                                                    List.of("@config@")),
                                            27_180 + number));
            case ETCD ->
                    three(
                            number ->
                                    new Launch(
                                            number,
                                            "etcd.yaml",
                                            List.of("etcd", "--config-file", "@config@"),
                                            23_780 + number));
        };
    }

    static List<Launch> nodes(Distribution build) {
        return three(number -> node(build, number, List.of(HEAP)));
    }

    static List<Launch> launchedNodes(Distribution build, Path cache) {
        List<String> command =
                List.of(
                        "env",
                        "RAFT_LOCK_CACHE_DIR=" + cache,
                        launcherOf(build).toString(),
                        "server",
                        "--config",
                        "@config@");
        return three(number -> node(number, command));
    }

    static List<Launch> largeNodes() {
        return three(number -> node(Distribution.find(), number, LARGE));
    }

    static List<Launch> largeNodes(Path classes) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(LARGE);
        command.addAll(NODE_OPTIONS);
        command.addAll(List.of("-cp", Distribution.find().jar() + File.pathSeparator + classes));
        command.addAll(List.of(Main.class.getName(), "server", "--config", "@config@"));
        return three(number -> node(number, command));
    }

    /** Returns the port for the operators of a node of raft-lock. */
    static int adminPort(int number) {
        return 27_500 + number;
    }

    private static Launch node(Distribution build, int number, List<String> options) {
        List<String> flags = new ArrayList<>(options);
        // Leave out what the launcher of an older commit does not set.
        String launcher = readLauncher(build);
        NODE_OPTIONS.stream().filter(launcher::contains).forEach(flags::add);
        List<String> command = new ArrayList<>(List.of("env"));
        MALLOC_DEFAULT
                .matcher(launcher)
                .results()
                .forEach(found -> command.add(found.group(1) + "=" + found.group(2)));
        command.addAll(build.server(flags, Path.of("@config@")));
        return node(number, command);
    }

    private static Path launcherOf(Distribution build) {
        boolean isQuick = build.jar().resolveSibling("").endsWith("quick");
        return build.jar()
                .resolveSibling(isQuick ? "../../.." : "../..")
                .resolve("scripts/raft-lock");
    }

    private static String readLauncher(Distribution build) {
        Path launcher = launcherOf(build);
        try {
            return Files.readString(launcher);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the JVM options in " + launcher, e);
        }
    }

    private static Launch node(int number, List<String> command) {
        return new Launch(number, "raft-lock.yaml", command, 27_400 + number);
    }

    private static Launch redis(int port) {
        return new Launch(1, "redis.conf", List.of("redis-server", "@config@"), port);
    }

    private static List<Launch> three(IntFunction<Launch> launch) {
        return IntStream.rangeClosed(1, SERVERS).mapToObj(launch).toList();
    }
}
