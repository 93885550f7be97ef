package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;
import io.raftlock.harness.host.Await;

import jakarta.annotation.PreDestroy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** In which order a program with locks ends. */
@ExtendWith(OutputCaptureExtension.class)
class ShutdownTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    /** Work that has begun when the program is told to end, and then needs its lock. */
    @RestController
    static class Work {
        final CompletableFuture<Void> requestRuns = new CompletableFuture<>();
        final CompletableFuture<Void> jobRuns = new CompletableFuture<>();
        final CompletableFuture<Boolean> jobResult = new CompletableFuture<>();
        private final CompletableFuture<Void> closing = new CompletableFuture<>();
        private final RaftLockClient client;
        private final JdbcTemplate jdbc;

        Work(RaftLockClient client, JdbcTemplate jdbc) {
            this.client = client;
            this.jdbc = jdbc;
        }

        @EventListener(ContextClosedEvent.class)
        void close() {
            closing.complete(null);
        }

        /**
         * Sends the response before it returns. Spring 7 does not flush it, and a graceful shutdown
         * waits only until the servlet has returned.
         */
        @GetMapping("/request")
        void request(Writer body) throws IOException {
            try (body) {
                body.write(Boolean.toString(finish("request", requestRuns)));
            }
        }

        @Scheduled(fixedDelay = 1, initialDelay = 0)
        void job() {
            if (!jobResult.isDone()) {
                jobResult.complete(finish("job", jobRuns));
            }
        }

        private boolean finish(String lock, CompletableFuture<Void> runs) {
            try (LockGrant grant = client.lock(lock).acquire()) {
                runs.complete(null);
                closing.join();
                return client.lock(lock + "/next").call(() -> isStored() && grant.isHeld());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        private boolean isStored() {
            return jdbc.queryForObject("SELECT TRUE", Boolean.class);
        }
    }

    /** A component that stops in a phase of its own, and tries the client then. */
    static final class Component implements SmartLifecycle {
        private final int phase;
        private final RaftLockClient client;
        private boolean isRunning;
        boolean hadClient;

        Component(int phase, RaftLockClient client) {
            this.phase = phase;
            this.client = client;
        }

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
            try {
                client.lock("component").run(() -> hadClient = true);
            } catch (IllegalStateException closed) {
                hadClient = false;
            }
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableScheduling
    static class Program {
        @Bean
        Work work(RaftLockClient client, JdbcTemplate jdbc) {
            return new Work(client, jdbc);
        }

        @Bean
        Component user(RaftLockClient client) {
            return new Component(2, client);
        }

        @Bean
        Component resource(RaftLockClient client) {
            return new Component(0, client);
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class SmallProgram {}

    private static ConfigurableApplicationContext start(Class<?> program, String... arguments) {
        return new SpringApplicationBuilder(program)
                .properties("server.port=0", "server.shutdown=graceful", TestNode.property())
                .run(arguments);
    }

    @Test
    void requestsJobsAndComponentsEndBeforeTheClient() {
        ConfigurableApplicationContext program = start(Program.class);
        Work work = program.getBean(Work.class);
        Component user = program.getBean("user", Component.class);
        Component resource = program.getBean("resource", Component.class);
        String port = program.getEnvironment().getRequiredProperty("local.server.port");
        CompletableFuture<HttpResponse<String>> response =
                HttpClient.newHttpClient()
                        .sendAsync(
                                HttpRequest.newBuilder(
                                                URI.create("http://127.0.0.1:" + port + "/request"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
        work.requestRuns.join();
        work.jobRuns.join();

        program.close();

        assertThat(response.join().body()).isEqualTo("true");
        assertThat(work.jobResult).isCompletedWithValue(true);
        assertThat(user.hadClient).isTrue();
        assertThat(resource.hadClient).isTrue();
    }

    /** Uses no lock and no client, but the holder needs it. */
    static class Connection implements AutoCloseable {
        volatile boolean isOpen = true;

        @Override
        public void close() {
            isOpen = false;
        }
    }

    /** Its data source needs an executor, which therefore cannot end before the client. */
    @Configuration
    @EnableAutoConfiguration
    static class ProgramWithResources {
        @Bean
        ExecutorService housekeeping() {
            return Executors.newCachedThreadPool();
        }

        @Bean
        @Lazy
        Connection connection() {
            return new Connection();
        }

        @Bean
        @Lazy
        @DependsOn("housekeeping")
        EmbeddedDatabase dataSource() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }
    }

    @Configuration
    @Import({ProgramWithResources.class, Orders.class})
    static class ProgramWithResourcesAndOrders {}

    @ParameterizedTest
    @ValueSource(classes = {ProgramWithResources.class, ProgramWithResourcesAndOrders.class})
    void aHolderOnAPlainThreadStillHasItsLockAndItsResources(Class<?> type) {
        ConfigurableApplicationContext program = start(type);
        RaftLockClient client = program.getBean(RaftLockClient.class);
        Connection connection = program.getBean(Connection.class);
        JdbcTemplate jdbc = program.getBean(JdbcTemplate.class);
        jdbc.execute("CREATE TABLE done (id INT)");
        LockGrant grant = client.lock("holder").acquire();
        CompletableFuture<Boolean> hadEverything =
                CompletableFuture.supplyAsync(
                        () -> {
                            try (grant) {
                                // Ends when the client refuses new locks.
                                assertThatThrownBy(() -> lockForever(client));
                                jdbc.update("INSERT INTO done VALUES (1)");
                                return grant.isHeld() && connection.isOpen;
                            }
                        });

        program.close();

        assertThat(hadEverything.join()).isTrue();
    }

    static class Orders {
        @Locked("orders")
        void settle(Runnable work) {
            work.run();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Orders.class)
    static class ProgramWithOrders {}

    @ParameterizedTest
    @ValueSource(strings = {"applicationTaskExecutor", "taskScheduler"})
    void anAwaitedJobKeepsTheClientUntilItEnds(String executorName) {
        ConfigurableApplicationContext program =
                start(
                        ProgramWithOrders.class,
                        "--spring.task.execution.shutdown.await-termination=true",
                        "--spring.task.execution.shutdown.await-termination-period=1m",
                        "--spring.task.scheduling.shutdown.await-termination=true",
                        "--spring.task.scheduling.shutdown.await-termination-period=1m");
        Orders orders = program.getBean(Orders.class);
        Executor executor = program.getBean(executorName, Executor.class);
        ExecutorService pool =
                executor instanceof ThreadPoolTaskScheduler scheduler
                        ? scheduler.getScheduledExecutor()
                        : ((ThreadPoolTaskExecutor) executor).getThreadPoolExecutor();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> job =
                CompletableFuture.runAsync(
                        () -> {
                            started.complete(null);
                            Await.until("the executor is destroyed", BOUND, pool::isShutdown);
                            IntStream.range(0, 20).forEach(order -> orders.settle(() -> {}));
                        },
                        executor);
        started.join();

        program.close();

        assertThat(job).isCompleted();
    }

    static class Poller {
        private final LockGrant grant;
        boolean wasHeldAtEnd;

        Poller(RaftLockClient client) {
            grant = client.lock("poller").acquire();
        }

        @PreDestroy
        void stop() {
            wasHeldAtEnd = grant.isHeld();
            grant.close();
        }
    }

    @Test
    void aBeanKeepsItsLockUntilItIsDestroyed(CapturedOutput output) {
        ConfigurableApplicationContext program = start(ProgramWithPoller.class);
        Poller poller = program.getBean(Poller.class);

        program.close();

        assertThat(poller.wasHeldAtEnd).isTrue();
        assertThat(output).doesNotContain("some locks were still held");
    }

    @Configuration
    @EnableAutoConfiguration
    @Import({Poller.class, Orders.class, Stoppable.class})
    static class ProgramWithPoller {}

    interface FakeConnectionFactory {}

    /** Stops in phase 0, like the connection factories of Spring Data Redis. */
    static class Stoppable implements Lifecycle, FakeConnectionFactory {
        private volatile boolean isRunning = true;

        @Override
        public void start() {}

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    @Test
    void aConnectionFactoryStopsOnlyAfterRunningLockedMethods() {
        ConfigurableApplicationContext program = start(ProgramWithPoller.class);
        Orders orders = program.getBean(Orders.class);
        Stoppable connections = program.getBean(Stoppable.class);
        ClientShutdown shutdown = program.getBean(ClientShutdown.class);
        Thread closing = new Thread(program::close);

        orders.settle(
                () -> {
                    closing.start();
                    Await.until(
                            "the shutdown waits, or has gone on",
                            BOUND,
                            () ->
                                    !connections.isRunning()
                                            || (!shutdown.isRunning()
                                                    && closing.getState()
                                                            == Thread.State.TIMED_WAITING));
                    assertThat(connections.isRunning()).isTrue();
                });

        Await.until("the shutdown ends", BOUND, () -> !closing.isAlive());
    }

    /** Waits for a lock that it never gets, and cannot be interrupted. */
    static class Standby {
        final CompletableFuture<Void> waiting;

        Standby(RaftLockClient client) {
            waiting =
                    CompletableFuture.runAsync(
                            client.lock("poller")::lock, task -> new Thread(task).start());
        }

        @PreDestroy
        void stop() {
            waiting.exceptionally(failure -> null).join();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import({Poller.class, Standby.class})
    static class ProgramWithStandby {}

    @Test
    void aDestroyMethodThatJoinsAWaiterDoesNotHangAndCostsNoLock(CapturedOutput output) {
        ConfigurableApplicationContext program =
                start(
                        ProgramWithStandby.class,
                        "--spring.lifecycle.timeout-per-shutdown-phase=500ms");
        Poller poller = program.getBean(Poller.class);
        Standby standby = program.getBean(Standby.class);

        program.close();

        assertThat(standby.waiting).isCompletedExceptionally();
        assertThat(poller.wasHeldAtEnd).isTrue();
        assertThat(output).contains("have not shut down within 500 ms");
    }

    @Test
    void closingAChildContextLeavesItsParentsClientOpen() {
        try (ConfigurableApplicationContext parent = start(SmallProgram.class)) {
            new SpringApplicationBuilder(SmallProgram.class)
                    .parent(parent)
                    .web(WebApplicationType.NONE)
                    .run()
                    .close();

            assertThat(parent.getBean(RaftLockClient.class).sessionState())
                    .isNotEqualTo(SessionState.CLOSED);
        }
    }

    private static void lockForever(RaftLockClient client) {
        while (true) {
            client.lock("any").run(() -> {});
        }
    }

    @Test
    void aHolderThatDoesNotEndIsLeftBehindInTime(CapturedOutput output) {
        ConfigurableApplicationContext program =
                start(SmallProgram.class, "--spring.lifecycle.timeout-per-shutdown-phase=100ms");
        LockGrant grant = program.getBean(RaftLockClient.class).lock("holder").acquire();
        CompletableFuture<LossReason> lost = grant.lost().toCompletableFuture();
        long begin = System.nanoTime();

        program.close();

        assertThat(lost.join()).isEqualTo(LossReason.CLIENT_CLOSED);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(20));
        assertThat(output).contains("some locks were still held");
    }

    static class Hanging {
        @Locked("shutdown/hanging")
        void work(Runnable body) {
            body.run();
        }
    }

    @Test
    void aMethodThatOutlastsTheShutdownIsAwaitedOnceAndItsLockIsNotFreed() {
        ConfigurableApplicationContext program =
                new SpringApplicationBuilder(ShutdownApplication.Plain.class, Hanging.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--" + TestNode.property(),
                                "--raft-lock.session-ttl=2m",
                                "--spring.lifecycle.timeout-per-shutdown-phase=100ms");
        Hanging bean = program.getBean(Hanging.class);
        CompletableFuture<Void> runs = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Runnable body =
                () -> {
                    runs.complete(null);
                    mayEnd.join();
                };
        CompletableFuture<Void> call =
                CompletableFuture.runAsync(() -> bean.work(body), task -> new Thread(task).start());
        runs.join();
        long begin = System.nanoTime();

        program.close();

        // The client's own wait would add ten seconds to the starter's two.
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(12));
        try (RaftLockClient other =
                RaftLockClient.builder().endpoints(TestNode.endpoint()).build()) {
            assertThat(other.describe("shutdown/hanging")).isPresent();
        } finally {
            mayEnd.complete(null);
        }
        assertThat(call)
                .failsWithin(BOUND)
                .withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aProgramThatIsStoppedForAWhileKeepsItsClient() {
        try (ConfigurableApplicationContext program = start(SmallProgram.class)) {
            program.stop();
            program.start();

            program.getBean(RaftLockClient.class).lock("again").run(() -> {});
        }
    }
}
