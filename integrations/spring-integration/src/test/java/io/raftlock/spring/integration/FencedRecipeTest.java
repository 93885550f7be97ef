package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/**
 * The recipe of docs/integrations/spring-integration.md, with a holder that is paused until its
 * session is gone.
 */
class FencedRecipeTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    record Bank(
            RaftLockClient client,
            RaftLockRegistry locks,
            JdbcTemplate jdbc,
            TransactionTemplate transactions,
            TableGuard guard) {
        public void deposit(int id, long amount) throws InterruptedException {
            locks.executeLocked(
                    "accounts/" + id,
                    () ->
                            transactions.executeWithoutResult(
                                    status -> {
                                        jdbc.execute(
                                                (Connection connection) ->
                                                        guard.check(
                                                                connection,
                                                                client.lock(
                                                                        "billing/accounts/" + id)));
                                        long balance =
                                                jdbc.queryForObject(
                                                        "SELECT balance FROM account WHERE id = ?",
                                                        Long.class,
                                                        id);
                                        jdbc.update(
                                                "UPDATE account SET balance = ? WHERE id = ?",
                                                balance + amount,
                                                id);
                                    }));
        }
    }

    private static FutureTask<Boolean> deposit(RaftLockClient client, Accounts accounts) {
        Bank bank =
                new Bank(
                        client,
                        new RaftLockRegistry(client, "billing/"),
                        accounts.jdbc,
                        accounts.transactions,
                        new TableGuard());
        return new FutureTask<>(
                () -> {
                    bank.deposit(7, 5);
                    return true;
                });
    }

    @Test
    @Tag("slow")
    void aPauseBetweenReadAndWriteLosesNoUpdate() throws Exception {
        try (TestCluster cluster = new TestCluster();
                Accounts accounts = new Accounts()) {
            RaftLockClient paused = cluster.newClient();
            RaftLockClient other = cluster.newClient();
            FutureTask<Boolean> first = deposit(paused, accounts);
            FutureTask<Boolean> second = deposit(other, accounts);

            Thread earlier = new Thread(first);
            earlier.start();
            Await.until("the first has read", LONG, accounts.paused::isDone);
            paused.close(Duration.ZERO);
            Thread later = new Thread(second);
            later.start();
            Await.until(
                    "the second has begun",
                    LONG,
                    () ->
                            second.isDone()
                                    || other.describe("billing/accounts/7")
                                            .map(LockInfo::session)
                                            .filter(
                                                    session ->
                                                            other.sessionId()
                                                                    .equals(Optional.of(session)))
                                            .isPresent());
            // Without the guard, it would commit in this time, and be overwritten.
            later.join(1_000);
            accounts.resumed.complete(null);
            earlier.join();
            second.get();

            assertThat(accounts.balance()).isEqualTo(10);
        }
    }

    @Test
    void thePageHasThisRecipe() throws IOException {
        String page = Files.readString(SourceTree.file("docs/integrations/spring-integration.md"));
        String recipe = page.split("## Protecting data", 2)[1].split("```(java)?", 3)[1];
        String code =
                Files.readString(
                        SourceTree.file(
                                "integrations/spring-integration/src/test/java/io/raftlock/spring/integration/FencedRecipeTest.java"));
        assertThat(code.replaceAll("\\s", "")).contains(recipe.replaceAll("\\s", ""));
    }
}
