package io.raftlock.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.run.ChaosRun;
import io.raftlock.chaos.security.Security;
import io.raftlock.harness.cluster.ProcessCluster;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The Redisson workload against a real cluster. */
class RedissonLocksIT {
    private static final Path FOLDER = ChaosRun.defaultFolder().resolve("redisson-locks");

    /** The workload's port is fixed, so each node gets a loopback address of its own. */
    private static final List<String> ADDRESSES =
            Stream.of("127.0.93.1", "127.0.93.2", "127.0.93.3")
                    .map(host -> host + ":" + Network.REDIS_PORT)
                    .toList();

    private static final int MOST_CYCLES = 10;

    private final List<Event> events = new ArrayList<>();

    @Test
    void releaseAllLeavesRedissonRunning() throws IOException {
        CallLog calls = new CallLog("c1.1", 1, System::nanoTime, events::add);
        WorkloadSpec spec = WorkloadSpec.of(WorkloadKind.REDISSON, 1_000);
        Actor actor = new Actor(0, new Random(5), calls, new Gate(), spec);
        RedissonLocks workload = new RedissonLocks(actor, new Nodes(ADDRESSES, Security.NONE));
        try (ProcessCluster cluster = ProcessCluster.layOut(FOLDER, ADDRESSES.size(), List.of())) {
            for (int i = 0; i < ADDRESSES.size(); i++) {
                Files.writeString(
                        cluster.nodes().get(i).spec().configFile(),
                        "\nredis-address: " + ADDRESSES.get(i) + "\n",
                        StandardOpenOption.APPEND);
            }
            cluster.start();
            assertThat(getsALock(workload)).as("before releaseAll").isTrue();

            workload.releaseAll();

            assertThat(getsALock(workload)).as("after releaseAll").isTrue();
        } finally {
            workload.shutDown();
        }
    }

    private boolean getsALock(RedissonLocks workload) {
        events.clear();
        for (int i = 0; i < MOST_CYCLES; i++) {
            workload.cycle();
            if (events.stream().anyMatch(RedissonLocksIT::isSuccess)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSuccess(Event event) {
        return event instanceof Event.Returned returned && returned.result() == Result.OK;
    }
}
