package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.raftlock.client.LockLostException;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.SourceTree;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.PostLoad;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

import javax.sql.DataSource;

/**
 * The methods of docs/integrations/spring-transactions.md and the other guards, in a web
 * application with JPA.
 */
@DirtiesContext
@SpringBootTest(
        properties = {
            "spring.autoconfigure.exclude=",
            "spring.jpa.hibernate.ddl-auto=none",
            "spring.datasource.hikari.maximum-pool-size=4",
            "raft-lock.locked.max-wait=2m"
        })
@Timeout(180)
class TransactionRecipesTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Path PAGE = SourceTree.file("docs/integrations/spring-transactions.md");
    private static final Path TESTS =
            SourceTree.file("integrations/spring-boot/src/test/java/io/raftlock/spring/boot");

    /** Runs once, after the next read of a balance. */
    private static final AtomicReference<Runnable> AFTER_READ = new AtomicReference<>();

    private final ExecutorService threads = Executors.newFixedThreadPool(8);
    private final CompletableFuture<Void> paused = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    @Autowired private Bank bank;
    @Autowired private JdbcTemplate jdbc;
    @Autowired private WebApplicationContext context;

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
        TestDatabase.addTo(properties);
    }

    @Entity(name = "Account")
    static class Account {
        @Id long id;
        private long balance;

        long getBalance() {
            return balance;
        }

        void setBalance(long balance) {
            this.balance = balance;
        }

        @PostLoad
        void loaded() {
            afterRead();
        }
    }

    static class Bank {
        @PersistenceContext private EntityManager entities;
        @Autowired private JdbcTemplate jdbc;

        private final ColumnGuard accounts = new ColumnGuard("account", "id", "fence");

        @Locked("accounts/#{#id}")
        @Transactional
        public void deposit(long id, long amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, accounts, id);
            Account account = entities.find(Account.class, id);
            account.setBalance(account.getBalance() + amount);
        }

        @Async
        @Locked("accounts/#{#id}")
        @Transactional
        public CompletableFuture<Long> depositLater(long id, long amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, accounts, id);
            long balance =
                    jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Long.class, id);
            jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance + amount, id);
            return CompletableFuture.completedFuture(balance + amount);
        }

        @Retryable(
                retryFor = {
                    LockNotAcquiredException.class,
                    LockLostException.class,
                    StaleTokenException.class,
                    CannotAcquireLockException.class
                })
        @Locked("accounts/#{#id}")
        @Transactional
        public void depositWithRetries(long id, long amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, accounts, id);
            long balance =
                    jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Long.class, id);
            jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance + amount, id);
        }

        @Locked("accounts/#{#id}")
        @Transactional
        public void depositWithTableGuard(long id, long amount) {
            LockedGuards.check(jdbc, new TableGuard());
            jdbc.update("UPDATE account SET balance = ? WHERE id = ?", read(id) + amount, id);
        }

        @Locked("accounts/#{#id}")
        public void depositWithoutTransaction(long id, long amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, accounts, id);
            LockedGuards.updateOrThrow(jdbc, accounts, id, "balance = ?", read(id) + amount);
        }

        private long read(long id) {
            return jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Long.class, id);
        }

        @Transactional(readOnly = true)
        public Account find(long id) {
            return entities.find(Account.class, id);
        }
    }

    @RestController
    static class Deposits {
        @Autowired private Bank bank;

        @PostMapping("/deposits")
        void deposit() {
            Account before = bank.find(1);
            bank.deposit(1, 1);
            assertThat(bank.find(1)).as("from the request's own context").isSameAs(before);
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableAsync
    @EnableRetry
    @Import({Bank.class, Deposits.class})
    static class Application {
        @Bean
        JdbcTemplate jdbc(DataSource dataSource) {
            return new JdbcTemplate(dataSource) {
                @Override
                public <T> T queryForObject(String sql, Class<T> type, Object... parameters) {
                    T result = super.queryForObject(sql, type, parameters);
                    afterRead();
                    return result;
                }
            };
        }
    }

    enum Recipe {
        JPA,
        ASYNC,
        RETRY,
        TABLE_GUARD,
        NO_TRANSACTION
    }

    private static void afterRead() {
        Runnable action = AFTER_READ.getAndSet(null);
        if (action != null) {
            action.run();
        }
    }

    @BeforeEach
    void openAccount() {
        jdbc.execute("DROP TABLE IF EXISTS account");
        jdbc.execute("CREATE TABLE account (id BIGINT PRIMARY KEY, balance BIGINT, fence BIGINT)");
        jdbc.execute("INSERT INTO account VALUES (1, 100, 0)");
        jdbc.execute(
                (Connection connection) -> {
                    new TableGuard().createTable(connection);
                    return true;
                });
        // Creates the guard's row: H2 does not report a wait for a row that is being inserted.
        bank.depositWithTableGuard(1, 0);
    }

    @AfterEach
    void stopThreads() {
        resumed.complete(null);
        threads.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource
    void aHolderThatIsPausedBetweenItsReadAndItsWriteLosesNoUpdate(Recipe recipe) {
        AFTER_READ.set(this::pausePastTheLease);

        CompletableFuture<?> first = overtake(recipe);

        if (recipe == Recipe.RETRY) {
            assertThat(first).succeedsWithin(BOUND);
            assertThat(balance()).isEqualTo(157);
        } else {
            assertLost(first);
            assertThat(balance()).isEqualTo(107);
        }
    }

    /** Only the fence helps here: the holder has passed its last check. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NO_TRANSACTION")
    void aHolderThatIsPausedJustBeforeItsCommitLosesNoUpdate(Recipe recipe) {
        TransactionExecutionListener pause =
                new TransactionExecutionListener() {
                    @Override
                    public void beforeCommit(TransactionExecution transaction) {
                        if (!paused.isDone()) {
                            pausePastTheLease();
                        }
                    }
                };
        var manager = context.getBean(ConfigurableTransactionManager.class);
        var usual = List.copyOf(manager.getTransactionExecutionListeners());
        manager.setTransactionExecutionListeners(new ArrayList<>(usual));
        manager.addListener(pause);
        try {
            assertThat(overtake(recipe)).succeedsWithin(BOUND);
        } finally {
            manager.setTransactionExecutionListeners(usual);
        }

        assertThat(balance()).isEqualTo(157);
    }

    /** There are more requests than connections, and each has read the entity before its lock. */
    @Test
    void noUpdateIsLostWithOpenInView() throws Exception {
        MockMvc web = MockMvcBuilders.webAppContextSetup(context).build();
        Callable<Object> request = () -> web.perform(post("/deposits")).andExpect(status().isOk());

        for (Future<Object> each : threads.invokeAll(Collections.nCopies(40, request))) {
            each.get();
        }

        assertThat(balance()).isEqualTo(140);
    }

    @Test
    void theFormerPropertyDoesNotStopAnApplication() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                .withPropertyValues(
                        TestNode.property(), "raft-lock.locked.fresh-persistence-context=true")
                .run(other -> assertThat(other).hasNotFailed());
    }

    @Test
    void aCallersTransactionKeepsTheWritesOfOthersAndItsOwn() {
        TransactionTemplate caller = context.getBean(TransactionTemplate.class);

        caller.executeWithoutResult(
                transaction -> {
                    long id = bank.find(1).id;
                    deposit(Recipe.JPA, 50).join();
                    bank.deposit(id, 1);
                    bank.deposit(id, 2);
                });

        assertThat(balance()).isEqualTo(153);
    }

    @Test
    void thePageShowsTheseMethods() throws IOException {
        String source =
                Files.readString(TESTS.resolve("TransactionRecipesTest.java"))
                        + Files.readString(TESTS.resolve("MyBatisTest.java"));

        assertThat(
                        Pattern.compile("(?s)```java(.*?)```")
                                .matcher(Files.readString(PAGE))
                                .results()
                                .map(block -> block.group(1)))
                .hasSize(4)
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block));
    }

    private void pausePastTheLease() {
        Lease.current().expire();
        paused.complete(null);
        resumed.join();
    }

    /** Deposits 50, and 7 while that call is paused. Returns the first call. */
    private CompletableFuture<?> overtake(Recipe recipe) {
        CompletableFuture<?> first = deposit(recipe, 50);
        assertThat(paused).succeedsWithin(BOUND);
        CompletableFuture<?> second = deposit(recipe, 7);
        Await.until(
                "the second holder has ended, or waits for the row",
                BOUND,
                () -> second.isDone() || TestDatabase.isAnyoneBlocked(jdbc));
        resumed.complete(null);
        assertThat(second).succeedsWithin(BOUND);
        return first;
    }

    private CompletableFuture<?> deposit(Recipe recipe, long amount) {
        return switch (recipe) {
            case JPA -> CompletableFuture.runAsync(() -> bank.deposit(1, amount), threads);
            case ASYNC -> bank.depositLater(1, amount);
            case TABLE_GUARD ->
                    CompletableFuture.runAsync(
                            () -> bank.depositWithTableGuard(1, amount), threads);
            case NO_TRANSACTION ->
                    CompletableFuture.runAsync(
                            () -> bank.depositWithoutTransaction(1, amount), threads);
            case RETRY ->
                    CompletableFuture.runAsync(() -> bank.depositWithRetries(1, amount), threads);
        };
    }

    private static void assertLost(CompletableFuture<?> call) {
        assertThatThrownBy(call::get)
                .extracting(NestedExceptionUtils::getMostSpecificCause)
                .isInstanceOf(LockLostException.class);
    }

    private long balance() {
        return jdbc.queryForObject("SELECT balance FROM account", Long.class);
    }
}
