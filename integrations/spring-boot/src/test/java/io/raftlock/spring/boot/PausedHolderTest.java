package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

import javax.sql.DataSource;

/**
 * The locked method of docs/integrations/spring-boot.md, with a holder that loses its lock after
 * its read.
 */
@SpringBootTest
class PausedHolderTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final TestCluster CLUSTER = new TestCluster();
    private static final Path PAGE = SourceTree.file("docs/integrations/spring-boot.md");
    private static final Path THIS_FILE =
            SourceTree.file(
                    "integrations/spring-boot/src/test/java/io/raftlock/spring/boot/PausedHolderTest.java");

    @Autowired private Payments payments;
    @Autowired private PausingJdbc jdbc;
    @Autowired private RaftLockClient client;

    @DynamicPropertySource
    static void findCluster(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", CLUSTER::endpoints);
        properties.add("raft-lock.session-ttl", () -> "4s");
        TestDatabase.addTo(properties);
    }

    static class Payments {
        private final JdbcTemplate jdbc;

        Payments(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        private final ColumnGuard orders = new ColumnGuard("orders", "id", "fence");

        @Locked(name = "orders/#{#id}", maxWait = "2s", maxHold = "30s")
        @Transactional
        public void pay(long id, BigDecimal amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, orders, id);
            BigDecimal paid =
                    jdbc.queryForObject(
                            "SELECT paid FROM orders WHERE id = ?", BigDecimal.class, id);
            jdbc.update("UPDATE orders SET paid = ? WHERE id = ?", paid.add(amount), id);
        }
    }

    /** Pauses callers after each query with parameters. */
    static class PausingJdbc extends JdbcTemplate {
        final Semaphore resumed = new Semaphore(0, true);

        PausingJdbc(DataSource dataSource) {
            super(dataSource);
        }

        @Override
        public <T> T queryForObject(String sql, Class<T> type, Object... parameters) {
            T result = super.queryForObject(sql, type, parameters);
            resumed.acquireUninterruptibly();
            return result;
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class Program {
        @Bean
        PausingJdbc jdbc(DataSource dataSource) {
            return new PausingJdbc(dataSource);
        }

        @Bean
        Payments payments(JdbcTemplate jdbc) {
            return new Payments(jdbc);
        }
    }

    @BeforeEach
    void createOrder() {
        jdbc.execute("DROP TABLE IF EXISTS orders");
        jdbc.execute("CREATE TABLE orders (id BIGINT PRIMARY KEY, paid DECIMAL(9), fence BIGINT)");
        jdbc.execute("INSERT INTO orders VALUES (1, 100, 0)");
    }

    @Test
    void noPaymentIsLost() {
        CompletableFuture<Void> first = payInThread(50);
        Await.until("the first holder has read", BOUND, jdbc.resumed::hasQueuedThreads);
        loseLock();
        CompletableFuture<Void> second = payInThread(7);
        Await.until(
                "the second holder has read, or waits for the row",
                BOUND,
                () -> jdbc.resumed.getQueueLength() == 2 || TestDatabase.isAnyoneBlocked(jdbc));
        jdbc.resumed.release();
        assertThat(first).failsWithin(BOUND);
        jdbc.resumed.release();
        assertThat(second).succeedsWithin(BOUND);

        // The first payment was rolled back.
        assertThat(jdbc.queryForObject("SELECT paid FROM orders", Long.class)).isEqualTo(107);
    }

    @Test
    void aStaleHolderIsRefusedBeforeItReads() {
        jdbc.update("UPDATE orders SET fence = ?", Long.MAX_VALUE);

        assertThatThrownBy(() -> payments.pay(1, BigDecimal.ONE))
                .isInstanceOf(StaleTokenException.class);
    }

    @Test
    void thePageShowsThisMethod() throws IOException {
        String page = Files.readString(PAGE);
        String block = page.substring(page.indexOf("## Locked methods")).split("```(java)?", 3)[1];

        assertThat(Files.readString(THIS_FILE)).containsIgnoringWhitespaces(block);
    }

    private CompletableFuture<Void> payInThread(long amount) {
        return CompletableFuture.runAsync(
                () -> payments.pay(1, BigDecimal.valueOf(amount)),
                task -> new Thread(task).start());
    }

    private void loseLock() {
        CLUSTER.stop();
        Await.until("the session is lost", BOUND, () -> client.sessionState() == SessionState.LOST);
        CLUSTER.restart();
        Await.until("the lock is free", BOUND, () -> client.describe("orders/1").isEmpty());
    }
}
