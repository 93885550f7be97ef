package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.LockLostException;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** How the database bounds the transaction of a locked method, and when its commit counts. */
@Tag("slow")
class LimitedTransactionsTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    @AfterAll
    static void stop() {
        Wallets.stopAll();
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "MARIADB, false"})
    void aFrozenHoldersTransactionEndsAtItsTimeLimit(DatabaseServer server, boolean isGuarded) {
        Wallets app = Wallets.on(server);
        app.locked.run(app::raiseFence);
        CompletableFuture<Void> frozen = new CompletableFuture<>();
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        Runnable freezes =
                () -> {
                    if (isGuarded) {
                        app.raiseFence();
                    }
                    app.depositWithJdbc(50);
                    frozen.complete(null);
                    thawed.join();
                    app.depositWithJdbc(50);
                };
        CompletableFuture<Void> first = Wallets.inThread(() -> app.locked.runBriefly(freezes));
        try {
            assertThat(CompletableFuture.anyOf(frozen, first)).succeedsWithin(BOUND);
            Runnable deposit =
                    () -> {
                        app.raiseFence();
                        app.depositWithJdbc(7);
                    };
            assertThat(Wallets.inThread(() -> app.locked.run(deposit))).succeedsWithin(BOUND);
        } finally {
            thawed.complete(null);
        }

        assertThatThrownBy(first::join).hasCauseInstanceOf(LockLostException.class);
        assertThat(app.balance()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource
    void theLimitEndsWithTheTransaction(DatabaseServer server) {
        Wallets app = Wallets.on(server);
        String seconds =
                server == DatabaseServer.MARIADB
                        ? "SELECT @@wait_timeout"
                        : "SELECT setting::bigint / 1000 FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'";
        long usual = app.number(seconds);

        app.inTransaction(
                () -> {
                    app.locked.runForAMinute(() -> assertThat(app.number(seconds)).isEqualTo(60));
                    // A reentrant call does not change the hold's time limit.
                    app.locked.runBriefly(() -> assertThat(app.number(seconds)).isEqualTo(60));
                    Wallets.afterCommit(() -> assertThat(app.number(seconds)).isEqualTo(usual));
                });
    }

    @Test
    void anIgnoredErrorThatHasAbortedTheTransactionIsNotConfirmed() {
        Wallets app = Wallets.on(DatabaseServer.POSTGRESQL);
        Runnable body =
                () -> {
                    app.raiseFence();
                    app.depositWithJdbc(1);
                    assertThat(catchThrowable(() -> app.number("SELECT 1 / 0"))).isNotNull();
                };

        assertThatThrownBy(() -> app.locked.run(body)).isInstanceOf(DataAccessException.class);

        assertThat(app.balance()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aWriteAfterTheFenceWasRolledBackIsNotCommitted(DatabaseServer server) {
        Wallets app = Wallets.on(server);
        Runnable body =
                () -> {
                    app.raiseFence();
                    app.jdbc.execute("ROLLBACK");
                    app.depositWithJdbc(1);
                };

        assertThatThrownBy(() -> app.locked.run(body))
                .hasMessageContaining("ended before its work");

        assertThat(app.balance()).isZero();
    }

    @Test
    void aGuardInANestedTransactionDoesNotStopTheCommit() {
        Wallets app = Wallets.on(DatabaseServer.MARIADB);
        JdbcTransactionManager manager = new JdbcTransactionManager(app.jdbc.getDataSource());
        app.context.getAutowireCapableBeanFactory().initializeBean(manager, "nesting");
        TransactionTemplate nested = new TransactionTemplate(manager);
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

        app.locked.runBare(
                () ->
                        nested.executeWithoutResult(
                                outer -> {
                                    nested.executeWithoutResult(inner -> app.raiseFence());
                                    app.depositWithJdbc(1);
                                }));

        assertThat(app.balance()).isOne();
    }

    @Test
    void aLossAfterTheCommitIsReportedIfTheMethodDoesMoreThanTheTransaction() {
        Wallets app = Wallets.on(DatabaseServer.POSTGRESQL);
        Runnable transaction =
                () -> {
                    app.raiseFence();
                    app.depositWithJdbc(1);
                    Wallets.afterCommit(Lease.current()::expire);
                };

        app.locked.run(transaction);
        assertThatThrownBy(() -> app.locked.runBare(() -> app.inTransaction(transaction)))
                .isInstanceOf(LockLostException.class);

        assertThat(app.balance()).isEqualTo(2);
    }
}
