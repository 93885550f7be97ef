package io.raftlock.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An application ends while a job runs on a thread that Spring does not wait for. */
class ShutdownTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration HOUR = Duration.ofHours(1);

    @Configuration
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "PT1H")
    static class Application {
        /** The scheduler that Spring Boot uses with virtual threads. */
        @Bean
        SimpleAsyncTaskScheduler taskScheduler() {
            SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
            scheduler.setVirtualThreads(true);
            return scheduler;
        }

        @Bean
        LockProvider lockProvider(RaftLockClient client) {
            return new RaftLockProvider(client);
        }

        @Bean
        Job job(Gates gates) {
            return new Job(gates);
        }
    }

    record Gates(CompletableFuture<Void> started, CompletableFuture<Void> mayEnd) {}

    static class Job {
        private final Gates gates;

        Job(Gates gates) {
            this.gates = gates;
        }

        @Scheduled(fixedRate = 3_600_000)
        @SchedulerLock(name = "nightly")
        public void nightly() {
            gates.started().complete(null);
            gates.mayEnd().join();
            LockExtender.extendActiveLock(HOUR, Duration.ZERO);
        }
    }

    /** An application may close the client with a time limit before beans are destroyed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theJobStillFreesItsLock(boolean closesClientFirst) throws InterruptedException {
        try (TestCluster cluster = new TestCluster()) {
            RaftLockClient client = cluster.newClient();
            Gates gates = new Gates(new CompletableFuture<>(), new CompletableFuture<>());
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.registerBean(RaftLockClient.class, () -> client);
            context.registerBean(Gates.class, () -> gates);
            context.register(Application.class);
            context.refresh();
            Await.until("the job runs", LONG, gates.started()::isDone);

            Thread closing =
                    new Thread(
                            () -> {
                                if (closesClientFirst) {
                                    client.close(LONG);
                                }
                                context.close();
                            });
            closing.start();
            // Enough for a shutdown that does not wait for the job.
            closing.join(1_000);
            gates.mayEnd().complete(null);
            closing.join();

            assertThat(cluster.newClient().describe("nightly")).isEmpty();
        }
    }
}
