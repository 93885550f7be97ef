package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.client.guard.TableGuard.SqlConsumer;
import io.raftlock.examples.GuardedTransactionIT.OnEachDatabase;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbPoolDataSource;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** How {@link TableGuard#run} ends, and what it says, when its lock or its transaction is lost. */
class LostTransactionIT extends GuardedPurse {
    private static final String MYSQL_LIMITS =
            "SELECT @@wait_timeout * 1000000 + @@net_write_timeout * 1000 + @@innodb_lock_wait_timeout";

    /** No successor ends its transactions, so only the holder itself can. */
    private final TableGuard alone = guard.endFrozenTransactions(false);

    private void run(Connection connection, SqlConsumer work) throws Exception {
        guard.run(Tap.NONE.poolOf(connection), lock, work);
    }

    /** Returns once the client has reported the loss. */
    private void loseLock() {
        CompletableFuture<?> lost = lock.lost().toCompletableFuture();
        Throwable _ = catchThrowable(() -> lock.extend(Duration.ofMillis(1)));
        lost.join();
    }

    /** Adds a coin without the lock, which waits for whoever has the row. */
    private FutureTask<Boolean> addCoinElsewhere() {
        return inThread(
                () -> {
                    addCoin(observer);
                    return true;
                });
    }

    private Throwable failureOf(SqlConsumer work) {
        return catchThrowable(() -> alone.run(Tap.NONE.poolOf(connect()), lock, work));
    }

    @OnEachDatabase
    void aLossFreesTheRowsOfWorkThatHangs(Database database) throws Exception {
        open(database::connect);
        Throwable failure =
                failureOf(
                        connection -> {
                            addCoin(connection);
                            loseLock();
                            assertThat(addCoinElsewhere()).succeedsWithin(BOUND);
                            addCoin(connection);
                        });
        assertThat(failure).isInstanceOf(LockLostException.class);
        assertThat(coins()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MARIADB_CONNECTOR_J"})
    void aLossCancelsTheRunningStatement(Database database) throws Exception {
        open(database::connect);
        boolean isPostgreSql = database == Database.POSTGRESQL;
        String sleep = "SELECT " + (isPostgreSql ? "pg_sleep" : "SLEEP") + "(600) FROM " + purse;
        String isRunning =
                isPostgreSql
                        ? "SELECT COUNT(*) FROM pg_stat_activity WHERE query = '" + sleep + "'"
                        : "SELECT COUNT(*) FROM information_schema.processlist WHERE info = '"
                                + sleep
                                + "'";
        FutureTask<Throwable> job =
                new FutureTask<>(
                        () ->
                                failureOf(
                                        used -> {
                                            addCoin(used);
                                            Database.execute(used, sleep);
                                        }));
        // JDBC ignores an interrupt on a platform thread.
        Thread.ofPlatform().daemon().start(job);
        Await.until("the statement runs", BOUND, () -> Database.count(observer, isRunning) > 0);

        releaseByForce();

        assertThat(job).succeedsWithin(BOUND).isInstanceOf(LockLostException.class);
        assertThat(addCoinElsewhere()).succeedsWithin(BOUND);
        assertThat(coins()).isOne();
    }

    @OnEachDatabase
    void aLossDuringTheCommitSparesIt(Database database) throws Exception {
        open(database::connect);
        Connection connection = connect();
        Tap losing =
                (name, call) -> {
                    if (name.equals("commit")) {
                        CompletableFuture<?> lost = lock.lost().toCompletableFuture();
                        releaseByForce();
                        lost.get();
                        Thread.sleep(100);
                    }
                    return call.proceed();
                };
        FutureTask<Boolean> job =
                inThread(
                        () -> {
                            guard.run(losing.poolOf(connection), lock, this::addCoin);
                            return Thread.interrupted();
                        });

        assertThat(job).succeedsWithin(BOUND).isEqualTo(false);
        assertThat(coins()).isOne();
        assertThat(connection.isClosed())
                .as("discarded where the next holder may end it")
                .isEqualTo(database == Database.POSTGRESQL);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MARIADB_CONNECTOR_J"})
    void aLossEndsAStatementThatASilentDatabaseNeverAnswers(Database database) throws Exception {
        open(database::connect);
        try (SilencedLink link = new SilencedLink(database.url())) {
            Connection connection = DriverManager.getConnection(link.url());
            SqlConsumer work =
                    used -> {
                        link.silence();
                        lock.extend(Duration.ofSeconds(1));
                        addCoin(used);
                    };
            FutureTask<Throwable> job =
                    new FutureTask<>(() -> catchThrowable(() -> run(connection, work)));
            Thread.ofPlatform().daemon().start(job);
            assertThat(job)
                    .succeedsWithin(Duration.ofSeconds(25))
                    .isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void aFailoverDriverDoesNotReconnectAfterAnAbort() throws Exception {
        open(Database.MARIADB::connect);
        String url = Database.MARIADB.url().replace("mariadb:", "mariadb:sequential:");
        Connection physical = closeLater(DriverManager.getConnection(url));
        SqlConsumer work =
                used -> {
                    addCoin(used);
                    loseLock();
                    assertThat(addCoinElsewhere()).succeedsWithin(BOUND);
                };
        assertThatThrownBy(() -> run(physical, work)).isInstanceOf(LockLostException.class);
        assertThat(physical.isClosed()).isTrue();
    }

    @Test
    void mariaDbsOwnPoolDoesNotLendOutAnAbortedConnection() throws Exception {
        open(Database.MARIADB::connect);
        try (MariaDbPoolDataSource pool =
                new MariaDbPoolDataSource(Database.MARIADB.url() + "&maxPoolSize=1")) {
            SqlConsumer work =
                    used -> {
                        Connection physical = used.unwrap(org.mariadb.jdbc.Connection.class);
                        addCoin(used);
                        loseLock();
                        assertThat(addCoinElsewhere()).succeedsWithin(BOUND);
                        assertThatThrownBy(() -> addCoin(physical))
                                .isInstanceOf(SQLException.class);
                    };
            assertThatThrownBy(() -> guard.run(pool, lock, work))
                    .isInstanceOf(LockLostException.class);
            guard.run(pool, lock, this::addCoin);
        }
        assertThat(coins()).isEqualTo(2);
    }

    @Test
    void anOperatorInterruptsTheWork() throws Exception {
        open(Database.H2::connect);
        Throwable failure =
                failureOf(
                        connection -> {
                            addCoin(connection);
                            assertThat(
                                            inThread(
                                                    () -> {
                                                        releaseByForce();
                                                        return true;
                                                    }))
                                    .isNotNull();
                            long start = System.nanoTime();
                            while (!Thread.currentThread().isInterrupted()
                                    && System.nanoTime() - start < BOUND.toNanos()) {
                                LockSupport.parkNanos(BOUND.toNanos());
                            }
                            throw new ArithmeticException(
                                    "" + Thread.currentThread().isInterrupted());
                        });
        assertThat(Thread.interrupted()).isFalse();
        assertThat(failure).isInstanceOf(LockLostException.class);
        assertThat(failure.getSuppressed()[0]).hasMessage("true");
        assertThat(coins()).isZero();
    }

    @OnEachDatabase
    void aCommitOfTheWorkIsReportedThoughTheWorkThenFails(Database database) throws Exception {
        open(database::connect);
        String duplicate = "INSERT INTO " + purse + " VALUES (1, 0, 0)";
        for (SqlConsumer failing :
                List.<SqlConsumer>of(
                        used -> Database.execute(used, duplicate),
                        used -> {
                            throw new ArithmeticException();
                        })) {
            Throwable failure =
                    failureOf(
                            used -> {
                                addCoin(used);
                                Database.execute(used, "COMMIT");
                                failing.accept(used);
                            });
            assertThat(failure)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("may have been committed")
                    .hasNoCause();
            assertThat(failure.getSuppressed()[0])
                    .isInstanceOfAny(SQLException.class, ArithmeticException.class);
        }
        assertThat(coins()).isEqualTo(2);
    }

    @OnEachDatabase
    void aLossDoesNotHideACommitOfTheWork(Database database) throws Exception {
        open(database::connect);
        Throwable failure =
                failureOf(
                        used -> {
                            addCoin(used);
                            Database.execute(used, "COMMIT");
                            loseLock();
                        });
        assertThat(failure)
                .isInstanceOfAny(IllegalStateException.class, OutcomeUnknownException.class)
                .hasMessageContaining("may have been committed");
        assertThat(coins()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeadlockNeitherLooksLikeACommitNorHidesOne(boolean commits) throws Exception {
        open(Database.MARIADB::connect);
        // InnoDB rolls back the smaller transaction.
        Connection rival = begin();
        Database.execute(rival, "INSERT INTO " + purse + " SELECT seq, 0, 0 FROM seq_2_to_50");
        String first = "UPDATE " + purse + " SET coins = 7 WHERE id = 1";
        Throwable failure =
                failureOf(
                        used -> {
                            // As far as their text tells, both could commit.
                            Database.execute(used, commits ? "COMMIT" : "DO 1", first);
                            FutureTask<Boolean> _ =
                                    inThread(
                                            () -> {
                                                Database.execute(rival, first);
                                                return true;
                                            });
                            Database.execute(used, "DELETE FROM " + purse + " WHERE id = 2");
                        });
        if (commits) {
            assertThat(failure).isInstanceOf(IllegalStateException.class);
            failure = failure.getSuppressed()[0];
        }
        assertThat(failure)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error -> assertThat(error.getSQLState()).isEqualTo("40001"));
    }

    @Test
    void aDriverThatReplaysTransactionsIsRefused() throws Exception {
        open(Database.MARIADB::connect);
        String url = Database.MARIADB.url().replace("mariadb:", "mariadb:sequential:");
        Connection replaying =
                closeLater(DriverManager.getConnection(url + "&transactionReplay=true"));
        assertThatIllegalStateException()
                .isThrownBy(() -> run(replaying, this::addCoin))
                .withMessageContaining("remove the option transactionReplay");
        replaying.setAutoCommit(false);
        FencingToken token = new FencingToken(1);
        assertThatIllegalStateException().isThrownBy(() -> guard.check(replaying, purse, token));
        assertThatIllegalStateException()
                .isThrownBy(
                        () ->
                                new ColumnGuard(purse, "id", "fence")
                                        .raiseFence(replaying, token, 1));

        run(closeLater(DriverManager.getConnection(url)), this::addCoin);
        assertThat(coins()).isOne();
    }

    @OnEachDatabase
    void theLocaleDoesNotChangeTheSql(Database database) throws Exception {
        open(database::connect);
        Connection connection = connect();
        Locale usual = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            run(connection, this::addCoin);
            guard.run(Tap.NONE.poolOf(connection), lock, BOUND, this::addCoin);
        } finally {
            Locale.setDefault(usual);
        }
        assertThat(coins()).isEqualTo(2);
    }

    @OnEachDatabase
    void onlyTheGuardsOwnStatementsHaveADeadline(Database database) throws Exception {
        open(database::connect);
        Connection connection = connect();
        List<Integer> atCommit = new ArrayList<>();
        Tap watching =
                (name, call) -> {
                    if (name.equals("commit")) {
                        atCommit.add(connection.getNetworkTimeout());
                    }
                    return call.proceed();
                };
        guard.run(
                watching.poolOf(connection),
                lock,
                used -> assertThat(used.getNetworkTimeout()).isZero());
        assertThat(atCommit).containsExactly(database == Database.H2 ? 0 : 70_000);
        assertThat(connection.getNetworkTimeout()).isZero();
    }

    @Test
    void aSharedHoldIsRefused() throws Exception {
        open(Database.H2::connect);
        assertThatThrownBy(
                        () ->
                                guard.run(
                                        Tap.NONE.poolOf(observer),
                                        client.readWriteLock(purse).readLock(),
                                        this::addCoin))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MARIADB_CONNECTOR_J"})
    void theIdleLimitTightensOnlyIdlenessAndEndsWithTheCall(Database database) throws Exception {
        open(database::connect);
        Connection connection = connect();
        Database.execute(connection, "SET wait_timeout = 777, net_write_timeout = 44");
        run(
                connection,
                used -> {
                    try (Statement streaming = used.createStatement()) {
                        streaming.setFetchSize(
                                database == Database.MARIADB ? 1 : Integer.MIN_VALUE);
                        var rows = streaming.executeQuery(MYSQL_LIMITS);
                        rows.next();
                        assertThat(rows.getLong(1)).isEqualTo(60_044_050);
                    }
                });
        assertThat(Database.number(connection, MYSQL_LIMITS)).isEqualTo(777_044_050);
        alone.run(
                Tap.NONE.poolOf(connection),
                lock,
                used -> assertThat(Database.number(used, MYSQL_LIMITS)).isEqualTo(777_044_050));
    }

    @Test
    void theWaitForTheFenceOutlastsTheDatabasesWaitForARow() throws Exception {
        open(Database.MARIADB::connect);
        Connection frozen = begin();
        guard.check(frozen, purse, new FencingToken(1));
        Connection next = connect();
        Database.execute(next, "SET innodb_lock_wait_timeout = 0");
        Tap thawing =
                (name, call) -> {
                    try {
                        return call.proceed();
                    } catch (SQLException timeout) {
                        frozen.rollback();
                        throw timeout;
                    }
                };
        guard.run(thawing.poolOf(next), lock, this::addCoin);
        assertThat(coins()).isOne();
    }

    @Tag("long")
    @Test
    void workThatIdlesBeyondTheLimitIsToldOfTheRemedy() throws Exception {
        open(Database.MARIADB::connect);
        SqlConsumer idle =
                used -> {
                    addCoin(used);
                    FutureTask<Boolean> other =
                            inThread(
                                    () -> {
                                        Database.execute(
                                                observer, "SET innodb_lock_wait_timeout = 99");
                                        addCoin(observer);
                                        return true;
                                    });
                    assertThat(other).succeedsWithin(Duration.ofMinutes(2));
                };
        assertThatThrownBy(() -> run(connect(), idle))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("maxHold");
        assertThat(coins()).isOne();
    }
}
