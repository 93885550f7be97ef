package io.raftlock.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.test.TestCluster;

import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;

import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

/**
 * The recipe of docs/integrations/shedlock.md, with a job that is paused past its lockAtMostFor.
 */
class FencedRecipeTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofSeconds(1);

    record Fees(JdbcTemplate jdbc, TransactionTemplate transactions, TableGuard guard) {
        @Scheduled(cron = "0 0 2 * * *")
        @SchedulerLock(name = "nightly")
        public void chargeFee() {
            FencingToken token = RaftLockProvider.fencingToken("nightly");
            transactions.executeWithoutResult(
                    status -> {
                        jdbc.execute(
                                (Connection connection) ->
                                        guard.check(connection, "billing/nightly", token));
                        long balance =
                                jdbc.queryForObject(
                                        "SELECT balance FROM account WHERE id = 7", Long.class);
                        jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance - 5, 7);
                    });
        }
    }

    private static SimpleLock lock(LockProvider provider, Duration atMost) {
        return Await.value(
                "the lock is free",
                LONG,
                () ->
                        provider.lock(
                                new LockConfiguration(
                                        ClockProvider.now(), "nightly", atMost, Duration.ZERO)));
    }

    private static FutureTask<Boolean> job(LockProvider provider, Duration atMost, Runnable body) {
        return new FutureTask<>(
                () -> {
                    SimpleLock lock = lock(provider, atMost);
                    try {
                        body.run();
                    } finally {
                        lock.unlock();
                    }
                },
                true);
    }

    @Test
    void aPauseBetweenReadAndWriteLosesNoUpdate() throws Exception {
        try (TestCluster cluster = new TestCluster();
                Accounts accounts = new Accounts()) {
            RaftLockClient other = cluster.newClient();
            Fees fees = new Fees(accounts.jdbc, accounts.transactions, new TableGuard());
            CountDownLatch begun = new CountDownLatch(1);
            FutureTask<Boolean> first =
                    job(
                            new RaftLockProvider(cluster.newClient(), "billing/"),
                            SHORT,
                            fees::chargeFee);
            FutureTask<Boolean> second =
                    job(
                            new RaftLockProvider(other, "billing/"),
                            LONG,
                            () -> {
                                begun.countDown();
                                fees.chargeFee();
                            });

            Thread earlier = new Thread(first);
            earlier.start();
            Await.until("the first has read", LONG, accounts.paused::isDone);

            Thread later = new Thread(second);
            later.start();
            Await.until("the second has begun", LONG, () -> begun.getCount() == 0);
            // Without the guard, it would commit in this time, and be overwritten.
            later.join(1_000);
            accounts.resumed.complete(null);
            earlier.join();
            second.get();

            assertThat(accounts.balance()).isEqualTo(-10);
        }
    }

    @Test
    void aJobThatBeginsLateDoesNotGetTheTokenOfTheNextRun() throws Exception {
        try (TestCluster cluster = new TestCluster();
                Accounts accounts = new Accounts()) {
            accounts.resumed.complete(null);
            LockProvider provider = new RaftLockProvider(cluster.newClient(), "billing/");
            Fees fees = new Fees(accounts.jdbc, accounts.transactions, new TableGuard());
            SimpleLock late = lock(provider, SHORT);
            FutureTask<Boolean> next = job(provider, LONG, fees::chargeFee);
            new Thread(next).start();
            next.get();

            assertThatThrownBy(fees::chargeFee).isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(late::unlock).hasMessageContaining("was lost before its job ended");
            assertThatIllegalStateException().isThrownBy(fees::chargeFee);
            assertThat(accounts.balance()).isEqualTo(-5);
        }
    }

    @Test
    void thePageHasThisRecipe() throws IOException {
        String page = Files.readString(SourceTree.file("docs/integrations/shedlock.md"));
        String recipe = page.split("## Protecting data", 2)[1].split("```(java)?", 3)[1];
        String code =
                Files.readString(
                        Path.of("src/test/java/io/raftlock/shedlock/FencedRecipeTest.java"));
        assertThat(code.replaceAll("\\s", "")).contains(recipe.replaceAll("\\s", ""));
    }
}
