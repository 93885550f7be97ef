package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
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

/** In which order a program with locks ends. */
@ExtendWith(OutputCaptureExtension.class)
class ShutdownTest {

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
    void requestsAndJobsEndBeforeTheClientAndTheClientBeforeResources() {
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
        assertThat(resource.hadClient).isFalse();
    }

    @Test
    void theClientWaitsForHoldersThatSpringDoesNotKnow() {
        ConfigurableApplicationContext program = start(SmallProgram.class);
        RaftLockClient client = program.getBean(RaftLockClient.class);
        LockGrant grant = client.lock("holder").acquire();
        CompletableFuture<Boolean> isHeldAtEnd =
                CompletableFuture.supplyAsync(
                        () -> {
                            // Ends when the client refuses new locks.
                            assertThatThrownBy(() -> lockForever(client));
                            boolean isHeld = grant.isHeld();
                            grant.release();
                            return isHeld;
                        });

        program.close();

        assertThat(isHeldAtEnd.join()).isTrue();
    }

    private static void lockForever(RaftLockClient client) {
        while (true) {
            client.lock("any").run(() -> {});
        }
    }

    @Test
    void aHolderThatDoesNotEndIsLeftBehindInTime(CapturedOutput output) {
        ConfigurableApplicationContext program =
                start(SmallProgram.class, "--spring.lifecycle.timeout-per-shutdown-phase=2100ms");
        LockGrant grant = program.getBean(RaftLockClient.class).lock("holder").acquire();
        CompletableFuture<LossReason> lost = grant.lost().toCompletableFuture();
        long begin = System.nanoTime();

        program.close();

        assertThat(lost.join()).isEqualTo(LossReason.CLIENT_CLOSED);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(20));
        assertThat(output).contains("some locks were still held after 100 ms");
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
