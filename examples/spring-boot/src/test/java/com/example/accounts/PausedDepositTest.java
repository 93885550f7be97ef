package com.example.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

import javax.sql.DataSource;

/** A deposit that loses its lock between its read and its write. */
@SpringBootTest(
        properties = {
            "spring.datasource.url=jdbc:h2:mem:paused;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=120000",
            "interest.cron=-",
            "server.port=0"
        })
class PausedDepositTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final TestCluster CLUSTER = new TestCluster();

    @Autowired private Accounts accounts;
    @Autowired private PausingJdbc jdbc;
    @Autowired private RaftLockClient client;

    @DynamicPropertySource
    static void useTestCluster(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", CLUSTER::endpoints);
        properties.add("raft-lock.session-ttl", () -> "4s");
    }

    /** Pauses callers when they have read a balance. */
    static class PausingJdbc extends JdbcTemplate {
        final Semaphore resumed = new Semaphore(0, true);

        PausingJdbc(DataSource dataSource) {
            super(dataSource);
        }

        @Override
        public <T> List<T> queryForList(String sql, Class<T> type, Object... parameters) {
            List<T> result = super.queryForList(sql, type, parameters);
            resumed.acquireUninterruptibly();
            return result;
        }
    }

    @TestConfiguration
    static class Pauses {
        @Bean
        PausingJdbc jdbc(DataSource dataSource) {
            return new PausingJdbc(dataSource);
        }
    }

    @Test
    void isNotOverwrittenByTheNextHolder() {
        jdbc.update("INSERT INTO account VALUES (7, 100, 0)");
        CompletableFuture<Long> first = depositInThread(50);
        await().atMost(BOUND).until(jdbc.resumed::hasQueuedThreads);
        loseLock();
        CompletableFuture<Long> second = depositInThread(7);
        // The second holder has read too, or waits for the row.
        await().atMost(BOUND).until(() -> jdbc.resumed.getQueueLength() == 2 || isAnyoneBlocked());
        jdbc.resumed.release();
        assertThat(first).failsWithin(BOUND);
        jdbc.resumed.release();

        // The first deposit was rolled back.
        assertThat(second).succeedsWithin(BOUND).isEqualTo(107L);
        assertThat(jdbc.queryForObject("SELECT balance FROM account", Long.class)).isEqualTo(107);
    }

    private CompletableFuture<Long> depositInThread(long amount) {
        return CompletableFuture.supplyAsync(
                () -> accounts.deposit(7, amount), task -> new Thread(task).start());
    }

    private void loseLock() {
        CLUSTER.stop();
        await().atMost(BOUND).until(() -> client.sessionState() == SessionState.LOST);
        CLUSTER.restart();
        await().atMost(BOUND).until(() -> client.describe("accounts/7").isEmpty());
    }

    private boolean isAnyoneBlocked() {
        return jdbc.queryForObject(
                "SELECT COUNT(blocker_id) > 0 FROM information_schema.sessions", Boolean.class);
    }
}
