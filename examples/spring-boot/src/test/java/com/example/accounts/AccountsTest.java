package com.example.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.spring.boot.LockNotAcquiredException;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.util.stream.IntStream;

/** The service with a real node in this process, and a database in memory. */
@SpringBootTest(
        properties = {
            "spring.datasource.url=jdbc:h2:mem:accounts;DB_CLOSE_DELAY=-1",
            "interest.cron=-",
            "server.port=0"
        })
class AccountsTest {
    private static final TestCluster CLUSTER = new TestCluster();

    @Autowired private Accounts accounts;

    @DynamicPropertySource
    static void useTestCluster(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", CLUSTER::endpoints);
    }

    @AfterAll
    static void stopCluster() {
        CLUSTER.close();
    }

    @Test
    void losesNoDepositThatComesAtTheSameTime() {
        // The first call loads many classes under its lock, so nobody should wait for that one.
        accounts.deposit(6, 1);

        IntStream.range(0, 100).parallel().forEach(i -> accounts.deposit(7, 1));
        assertThat(accounts.balance(7)).isEqualTo(100);
    }

    @Test
    void waitsForAnotherInstance() {
        try (RaftLockClient other = CLUSTER.newClient();
                LockGrant grant = other.lock("accounts/8").acquire()) {
            assertThat(grant.isHeld()).isTrue();
            assertThatThrownBy(() -> accounts.deposit(8, 1))
                    .isInstanceOf(LockNotAcquiredException.class);
        }
        assertThat(accounts.deposit(8, 1)).isEqualTo(1);
    }
}
