package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.NamedThreadFactory;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

class EngineThreadsTest {
    /** JRaft's own pools lose a task if its thread is refused. */
    @Test
    void theEngineStartsNoThreadOfItsOwnAfterStartup(@TempDir Path folder) throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (LocalCluster cluster =
                LocalCluster.in(folder)
                        .nodes(3)
                        .settings("snapshot: {interval: 1s, margin: 1}")
                        .start()) {
            RaftLockClient client = cluster.client("billing");
            cluster.abort(cluster.leader());
            client.lock("a").acquire().close();
            cluster.heal();
            Await.until(
                    "a snapshot is taken",
                    Patience.LONG,
                    () -> threadsSince(before).anyMatch(EngineThreadsTest::writesSnapshots));

            assertThat(threadsSince(before).filter(EngineThreadsTest::isFromEngine))
                    .extracting(Thread::getName)
                    .isNotEmpty()
                    .allMatch(name -> name.matches(".*-Disruptor-.*|ReadOnlyService-.*"));
        }
    }

    private static Stream<Thread> threadsSince(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread));
    }

    private static boolean writesSnapshots(Thread thread) {
        return thread.getName().startsWith("raft-snapshot");
    }

    private static boolean isFromEngine(Thread thread) {
        Object handler = thread.getUncaughtExceptionHandler();
        return handler != null
                && handler.getClass().getEnclosingClass() == NamedThreadFactory.class;
    }
}
