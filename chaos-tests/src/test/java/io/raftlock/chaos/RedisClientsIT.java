package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.chaos.run.ChaosRun;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;

import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.ValueOperations;
import org.springframework.integration.redis.util.RedisLockRegistry;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Unchanged Redis clients acquire a lock at a follower. Then the leader is killed, and they
 * contend, extend, release and let a lock expire. Others use the nodes as Sentinels, or need only
 * their defaults accepted. The nodes have default settings. {@code .ci/run} installs the programs.
 */
class RedisClientsIT {
    private static final Path PROGRAMS = Path.of("src", "test", "resources", "redis");
    private static final String PYTHON = "/usr/bin/python3";
    private static final String PHP = "/usr/bin/php";
    private static final Map<NodeProcess, Integer> PORTS = new HashMap<>();

    private static ProcessCluster cluster;

    private int port;

    @BeforeAll
    static void layOut() throws IOException {
        cluster =
                ProcessCluster.layOut(
                        ChaosRun.defaultFolder().resolve("redis-clients"), 3, List.of());
        LoopbackPorts ports = new LoopbackPorts();
        for (NodeProcess node : cluster.nodes()) {
            PORTS.put(node, ports.next());
            Files.writeString(
                    node.spec().folder().resolve("node.yaml"),
                    "\nredis-address: 127.0.0.1:%d\n".formatted(PORTS.get(node)),
                    StandardOpenOption.APPEND);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void startAllNodes() {
        cluster.start();
        port = PORTS.get(cluster.awaitFollower(Patience.LONG));
    }

    private static void killLeader() {
        cluster.awaitLeader(Patience.LONG).kill();
    }

    private static ProcessBuilder python(String program) {
        assumeTrue(
                Files.exists(Path.of(PYTHON))
                        && Programs.attempt(List.of(PYTHON, "-c", "import redis")).exitCode() == 0,
                "python3-redis is not installed");
        return new ProcessBuilder(PYTHON, PROGRAMS.resolve(program).toString());
    }

    private static ProcessBuilder node(String program) {
        String modules = System.getenv("RAFT_LOCK_TEST_REDLOCK");
        assumeTrue(modules != null, "RAFT_LOCK_TEST_REDLOCK names no node_modules");
        ProcessBuilder node = new ProcessBuilder("node", PROGRAMS.resolve(program).toString());
        node.environment().put("NODE_PATH", modules);
        return node;
    }

    @Test
    void redisPy() throws Exception {
        run(python("redis_py.py"));
    }

    @Test
    void redlockOnIoredis() throws Exception {
        run(node("redlock.mjs"));
    }

    @Test
    void sentinelClientsLockAgainAfterTheLeaderIsKilled() throws Exception {
        try (SentinelClients clients = new SentinelClients(List.copyOf(PORTS.values()))) {
            clients.addProgram("redis-py", python("redis_py_sentinel.py"));
            clients.addProgram("ioredis", node("ioredis-sentinel.mjs"));
            clients.addJedis();
            clients.addLettuce();
            clients.lockAfter(cluster.awaitLeader(Patience.LONG)::kill);
        }
    }

    @Test
    void phpredis() {
        assumeTrue(
                Files.exists(Path.of(PHP))
                        && Programs.attempt(List.of(PHP, "--ri", "redis")).exitCode() == 0,
                "php-cli and php-redis are not installed");
        List<String> command = List.of(PHP, PROGRAMS.resolve("phpredis.php").toString(), "" + port);
        assertThat(Programs.check(Patience.LONG, command, "").strip()).isEqualTo("passed");
    }

    @Test
    void shedLockWithALongExpiry() {
        LettuceConnectionFactory redis = new LettuceConnectionFactory("127.0.0.1", port);
        redis.start();
        try {
            RedisLockProvider provider = new RedisLockProvider(redis);
            LockConfiguration job =
                    new LockConfiguration(
                            Instant.now(), "job", Duration.ofMinutes(14), Duration.ZERO);
            SimpleLock first = provider.lock(job).orElseThrow();
            assertThat(provider.lock(job)).isEmpty();
            first.extend(Duration.ofHours(1), Duration.ZERO).orElseThrow().unlock();

            // With lockAtLeastFor, unlocking only shortens the expiry.
            SimpleLock second = provider.lock(job).orElseThrow();
            second.extend(Duration.ofHours(1), Duration.ofMinutes(5)).orElseThrow().unlock();
            assertThat(provider.lock(job)).isEmpty();
        } finally {
            redis.destroy();
        }
    }

    @Test
    void springsDefaultTemplateWithSerializedKeys() {
        LettuceConnectionFactory redis = new LettuceConnectionFactory("127.0.0.1", port);
        redis.start();
        try {
            RedisTemplate<Object, Object> template = new RedisTemplate<>();
            template.setConnectionFactory(redis);
            template.afterPropertiesSet();
            ValueOperations<Object, Object> keys = template.opsForValue();
            assertThat(keys.setIfAbsent("template", "me", Duration.ofHours(1))).isTrue();
            assertThat(keys.setIfAbsent("template", "you", Duration.ofHours(1))).isFalse();
            assertThat(keys.get("template")).isEqualTo("me");
            assertThat(template.delete("template")).isTrue();
            assertThat(keys.get("template")).isNull();
        } finally {
            redis.destroy();
        }
    }

    private void run(ProcessBuilder program) throws Exception {
        program.command().add("" + port);
        Process process = program.redirectErrorStream(true).start();
        try (BufferedReader output = process.inputReader();
                Writer input = process.outputWriter()) {
            assertThat(output.readLine()).isEqualTo("held");
            killLeader();
            input.append('\n').flush();
            assertThat(process.waitFor(Patience.LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            assertThat(output.lines()).containsExactly("passed");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void redisCli() {
        assumeTrue(System.getenv("RAFT_LOCK_TEST_REDIS") != null, "no redis-server is named");
        assertThat(cli("SET cli me NX PX 300000")).isEqualTo("OK");
        killLeader();
        assertThat(cli("SET cli you NX PX 300000")).isEmpty();
        assertThat(cli("-3 SET cli me IFEQ me PX 500000")).isEqualTo("OK");
        assertThat(Long.parseLong(cli("PTTL cli"))).isGreaterThan(300_000);
        assertThat(cli("DELEX cli IFEQ me")).isEqualTo("1");
        assertThat(cli("SET cli brief NX PX 200")).isEqualTo("OK");
        Await.until("it expires", Patience.LONG, () -> cli("SET cli you NX EX 60").equals("OK"));
        assertThat(cli("DELEX cli IFEQ brief")).isEqualTo("0");
    }

    private String cli(String words) {
        Path program = Path.of(System.getenv("RAFT_LOCK_TEST_REDIS")).resolveSibling("redis-cli");
        List<String> command = new ArrayList<>(List.of(program.toString(), "-p", "" + port));
        command.addAll(List.of(words.split(" ", -1)));
        return Programs.check(command).strip();
    }

    @Test
    void springsRegistryOnLettuce() throws InterruptedException {
        LettuceConnectionFactory redis = new LettuceConnectionFactory("127.0.0.1", port);
        redis.start();
        try {
            StringRedisTemplate plain = new StringRedisTemplate(redis);
            RedisLockRegistry registry = new RedisLockRegistry(redis, "spring", 300_000);
            Lock mine = registry.obtain("job");
            Lock other = new RedisLockRegistry(redis, "spring", 300_000).obtain("job");
            assertThat(mine.tryLock()).isTrue();
            killLeader();

            assertThat(other.tryLock()).isFalse();
            assertThat(plain.expire("spring:job", 100, TimeUnit.SECONDS)).isTrue();
            registry.renewLock("job");
            assertThat(plain.getExpire("spring:job")).isGreaterThan(100);
            mine.unlock();

            Lock brief = new RedisLockRegistry(redis, "spring", 200).obtain("job");
            assertThat(brief.tryLock()).isTrue();
            assertThat(other.tryLock(Patience.LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            assertThatRuntimeException()
                    .isThrownBy(brief::unlock)
                    .withMessageContaining("expiration");
            other.unlock();
        } finally {
            redis.destroy();
        }
    }
}
