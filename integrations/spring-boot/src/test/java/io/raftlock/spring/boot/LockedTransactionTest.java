package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The order of locks and transactions, in a real database. */
@DirtiesContext
@SpringBootTest(properties = "spring.datasource.url=jdbc:h2:mem:accounts")
class LockedTransactionTest {
    private static final int CALLERS = 8;
    private static final int CALLS = 25;

    @Autowired private Accounts accounts;
    @Autowired private JdbcTemplate jdbc;
    @Autowired private RaftLockClient client;
    @Autowired private PlatformTransactionManager transactions;

    @DynamicPropertySource
    static void findNode(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
    }

    /** Reads a balance and writes what it has computed from that. */
    static class Accounts {
        private final JdbcTemplate jdbc;

        Accounts(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Locked("account")
        @Transactional
        public void pay() {
            add();
        }

        @Locked("account")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void payApart() {
            add();
        }

        @Locked(name = "account", maxHold = "200ms")
        public void outstay(RaftLockClient client) {
            add();
            while (client.describe("account").isPresent()) {
                Thread.onSpinWait();
            }
        }

        private void add() {
            long balance =
                    jdbc.queryForObject("SELECT balance FROM account WHERE id = 1", Long.class);
            int changed =
                    jdbc.update(
                            "UPDATE account SET balance = ?, fence = ? WHERE id = 1 AND fence <= ?",
                            balance + 1,
                            LockedToken.current().value(),
                            LockedToken.current().value());
            assertThat(changed).isOne();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class Program {
        @Bean
        Accounts accounts(JdbcTemplate jdbc) {
            return new Accounts(jdbc);
        }
    }

    @BeforeEach
    void openAccount() {
        jdbc.execute("DROP TABLE IF EXISTS account");
        jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT, fence BIGINT)");
        jdbc.execute("INSERT INTO account VALUES (1, 0, 0)");
    }

    private long balance() {
        return jdbc.queryForObject("SELECT balance FROM account", Long.class);
    }

    private static void callOften(Runnable call) {
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            callers.add(
                    CompletableFuture.runAsync(
                            () -> {
                                for (int j = 0; j < CALLS; j++) {
                                    call.run();
                                }
                            },
                            caller -> new Thread(caller).start()));
        }
        callers.forEach(CompletableFuture::join);
    }

    @Test
    void noUpdateIsLost() {
        callOften(accounts::pay);
        callOften(accounts::payApart);

        assertThat(balance()).isEqualTo(2 * CALLERS * CALLS);
    }

    @Test
    @Tag("slow")
    void noUpdateIsLostWithinTheTransactionOfTheCaller() {
        TransactionTemplate outer = new TransactionTemplate(transactions);

        callOften(() -> outer.executeWithoutResult(status -> accounts.pay()));

        assertThat(balance()).isEqualTo(CALLERS * CALLS);
        assertThat(client.describe("account")).isEmpty();
    }

    @Test
    void aTransactionOfItsOwnReleasesTheLockAtItsEnd() {
        new TransactionTemplate(transactions)
                .executeWithoutResult(
                        status -> {
                            accounts.payApart();
                            assertThat(client.describe("account")).isEmpty();
                        });
    }

    @Test
    void aTransactionThatHasLostItsLockIsRolledBack() {
        TransactionTemplate outer = new TransactionTemplate(transactions);

        assertThatThrownBy(() -> outer.executeWithoutResult(status -> accounts.outstay(client)))
                .isInstanceOf(LockLostException.class);

        assertThat(balance()).isZero();
    }
}
