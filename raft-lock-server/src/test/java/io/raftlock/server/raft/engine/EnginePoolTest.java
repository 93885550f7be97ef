package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.queue.EventQueue;
import io.raftlock.server.Patience;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.group.RaftGroup;
import io.raftlock.server.raft.group.TestGroup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

class EnginePoolTest {
    private static final int COMMANDS = 200;

    @TempDir Path root;

    @Test
    void noThreadIsWokenToSendAnEntry() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            RaftGroup leader = group.leader();
            group.awaitEqualStates();
            ThreadPoolExecutor pool = Engine.callbacks(group.cluster);
            long before = pool.getTaskCount();
            for (int number = 0; number < COMMANDS; number++) {
                assertThat(TestGroup.verdict(leader, new Command.Stamp()))
                        .isInstanceOf(Verdict.Done.class);
            }
            assertThat(pool.getTaskCount() - before)
                    .as(
                            "tasks of the pool: does EnginePool.SEND_TASK_PREFIX still name JRaft's class?")
                    .isLessThan(COMMANDS / 2);
        }
    }

    @Test
    void otherTasksRunOnThePoolsThreads() throws Exception {
        EnginePool pool = new EnginePool(2, task -> new Thread(task, "pool"));
        AtomicReference<String> ranOn = new AtomicReference<>("");
        EventQueue<Runnable> appending =
                new EventQueue<>(
                        1,
                        true,
                        (task, isLast) -> task.run(),
                        work -> new Thread(work, EnginePool.APPENDING_QUEUE + "0"));
        appending.start();
        CountDownLatch submitted = new CountDownLatch(1);
        appending.publish(
                () -> {
                    pool.submit(() -> ranOn.set(Thread.currentThread().getName()));
                    submitted.countDown();
                });
        submitted.await();
        appending.stop();
        pool.shutdown();
        assertThat(pool.awaitTermination(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(ranOn.get()).isEqualTo("pool");
    }
}
