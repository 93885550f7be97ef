package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.InMemoryCluster;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** How long locked methods wait, and what they report when the lock is taken or out of reach. */
@ExtendWith(OutputCaptureExtension.class)
class LockedWaitTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final String WARNING = "waits without a limit";
    private static final AutoConfigurations STARTER =
            AutoConfigurations.of(RaftLockAutoConfiguration.class);

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(STARTER)
                    .withPropertyValues(TestNode.property())
                    .withBean(Jobs.class);

    static class Jobs {
        @Locked("waits/job")
        void byDefault() {}

        @Locked("waits/job")
        CompletableFuture<String> later() {
            return CompletableFuture.completedFuture("done");
        }

        @Locked(name = "waits/job", maxWait = "30ms")
        void timed() {}

        @Locked(name = "waits/job", maxWait = "1h")
        void patient() {}

        @Locked(name = "waits/job", skipIfTaken = true)
        void skipped() {}

        @Locked(name = "waits/job", skipIfTaken = true, maxWait = "30ms")
        void skippedAfterWait() {}

        @Locked(name = "waits/permits", permits = "2", skipIfTaken = true, maxWait = "30ms")
        void limited() {}
    }

    @Test
    void theDefaultWaitAppliesWhereTheAnnotationHasNone() {
        runner.withPropertyValues("raft-lock.locked.max-wait=40ms")
                .run(
                        context -> {
                            Jobs jobs = context.getBean(Jobs.class);
                            RaftLockClient client = context.getBean(RaftLockClient.class);
                            try (LockGrant other = client.lock("waits/job").acquire()) {
                                assertThatThrownBy(jobs::byDefault)
                                        .isInstanceOf(LockNotAcquiredException.class)
                                        .hasMessageContaining(other.lockName())
                                        .hasMessageContaining("within 40 ms");
                                assertThatThrownBy(jobs::timed)
                                        .hasMessageContaining("within 30 ms");
                            }
                        });
    }

    @Test
    void aNegativeDefaultWaitIsRefused() {
        runner.withPropertyValues("raft-lock.locked.max-wait=-1")
                .run(
                        context ->
                                assertThat(context.getStartupFailure())
                                        .hasStackTraceContaining("must not be negative"));
    }

    @Test
    void aJobIsSkippedWithoutTheDefaultWait() {
        runner.withPropertyValues("raft-lock.locked.max-wait=1h")
                .run(
                        context -> {
                            RaftLockClient client = context.getBean(RaftLockClient.class);
                            try (LockGrant other = client.lock("waits/job").acquire()) {
                                context.getBean(Jobs.class).skipped();
                                assertThat(other.isHeld()).isTrue();
                            }
                        });
    }

    @Test
    void anOutageIsNotReportedAsATakenLock() {
        try (TestCluster cluster = new TestCluster()) {
            cluster.stop();
            ApplicationContextRunner cutOff =
                    runner.withPropertyValues(
                            "raft-lock.endpoints=" + cluster.endpoints(),
                            "raft-lock.request-timeout=200ms",
                            "raft-lock.locked.max-wait=40ms");
            cutOff.run(context -> assertOutage(context.getBean(Jobs.class)));
            cutOff.withPropertyValues("raft-lock.when-unavailable=refuse")
                    .run(
                            context ->
                                    assertThatThrownBy(context.getBean(Jobs.class)::patient)
                                            .isInstanceOf(ClusterUnavailableException.class));
        }
    }

    @Test
    void aTimedWaitOutlastsItsSession() {
        try (InMemoryCluster cluster = new InMemoryCluster()) {
            runner.withPropertyValues("raft-lock.endpoints=" + cluster.endpoints())
                    .run(
                            context -> {
                                RaftLockClient client = context.getBean(RaftLockClient.class);
                                RaftLockClient other = cluster.newClient();
                                LockGrant obstacle = other.lock("waits/job").acquire();
                                CompletableFuture<Void> call =
                                        CompletableFuture.runAsync(
                                                context.getBean(Jobs.class)::patient);
                                Await.until(
                                        "the call waits",
                                        BOUND,
                                        () -> client.sessionId().isPresent() && isAwaited(other));

                                cluster.endSession(client);
                                obstacle.release();

                                assertThat(call).succeedsWithin(BOUND);
                            });
        }
    }

    private static boolean isAwaited(RaftLockClient observer) {
        return observer.describe("waits/job").orElseThrow().waiters() == 1;
    }

    private static void assertOutage(Jobs jobs) {
        assertThatThrownBy(jobs::skipped).isInstanceOf(ClusterUnavailableException.class);
        assertThatThrownBy(jobs::skippedAfterWait).isInstanceOf(ClusterUnavailableException.class);
        assertThatThrownBy(jobs::limited).isInstanceOf(ClusterUnavailableException.class);
        assertThatThrownBy(jobs::timed)
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageEndingWith("the cluster is unavailable")
                .hasCauseInstanceOf(ClusterUnavailableException.class);
        assertThatThrownBy(jobs::later)
                .isInstanceOf(LockNotAcquiredException.class)
                .hasCauseInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void onlyAWebApplicationWithoutALimitIsWarned(CapturedOutput output) {
        WebApplicationContextRunner web =
                new WebApplicationContextRunner()
                        .withConfiguration(STARTER)
                        .withPropertyValues(TestNode.property());

        runner.run(context -> assertThat(context).hasNotFailed());
        web.run(context -> assertThat(context).hasNotFailed());
        web.withBean(Jobs.class)
                .withPropertyValues("raft-lock.locked.max-wait=5s")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).doesNotContain(WARNING);

        web.withBean(Jobs.class).run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).containsOnlyOnce(WARNING).contains("raft-lock.locked.max-wait");
    }
}
