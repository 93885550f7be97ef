package io.raftlock.migration;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.ServerProcess;

import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A real Redis without persistence. Starting it skips the test if none is installed. */
record RedisServer(ServerProcess process, int port) implements AutoCloseable {
    static RedisServer start(Path folder) {
        String program = System.getenv("RAFT_LOCK_TEST_REDIS");
        assumeTrue(program != null, "RAFT_LOCK_TEST_REDIS names no redis-server");
        int port = new LoopbackPorts().next();
        List<String> command =
                List.of(program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "");
        ServerProcess process = new ServerProcess("Redis", command, folder.resolve("redis.log"));
        process.start();
        Await.until(
                "Redis listens",
                Duration.ofMinutes(2),
                () -> process.log().contains("Ready to accept"));
        return new RedisServer(process, port);
    }

    /** Connects any version of Redisson. */
    RedissonClient redisson(Consumer<Config> change) {
        Config config = new Config().setNettyThreads(2).setCodec(StringCodec.INSTANCE);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + port)
                .setConnectionMinimumIdleSize(1);
        change.accept(config);
        return Redisson.create(config);
    }

    @Override
    public void close() {
        process.close();
    }
}
