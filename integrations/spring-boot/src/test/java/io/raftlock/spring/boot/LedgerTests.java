package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.time.Duration;

/** One application with one balance under one lock, shared by the tests that extend this class. */
@DirtiesContext
@SpringBootTest(
        classes = LedgerTests.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "spring.threads.virtual.enabled=true")
@Timeout(180)
abstract class LedgerTests {
    static final String LOCK = "ledger";
    static final Duration BOUND = Duration.ofMinutes(2);

    @Autowired JdbcTemplate jdbc;
    @Autowired RaftLockClient client;
    @Autowired TransactionTemplate transactions;

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
        TestDatabase.addTo(properties);
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableAsync
    @EnableRetry
    @Import({
        Propagations.class,
        GenericResultsTest.Template.class,
        TransactionMatrixTest.Callers.class,
        AsyncResultsTest.Jobs.class,
        RetryOrderTest.Attempts.class
    })
    static class Application {}

    @BeforeEach
    void openLedger() {
        jdbc.execute("CREATE TABLE IF NOT EXISTS ledger (balance BIGINT)");
        jdbc.execute("DELETE FROM ledger");
        jdbc.execute("INSERT INTO ledger VALUES (0)");
    }

    @AfterEach
    void theLockIsReleased() {
        Await.until("the lock is free", BOUND, () -> !isLocked());
    }

    boolean isLocked() {
        return client.describe(LOCK).isPresent();
    }

    long balance() {
        return jdbc.queryForObject("SELECT balance FROM ledger", Long.class);
    }

    void deposit() {
        jdbc.update("UPDATE ledger SET balance = ?", balance() + 1);
    }

    /** Runs an action once the database has committed, before Spring completes the transaction. */
    static void duringCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        action.run();
                    }
                });
    }
}
