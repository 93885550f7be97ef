package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.client.guard.TableGuard.SqlConsumer;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

/** {@link TableGuard#run}, and the guards' time limits, with real databases and a real node. */
class GuardedTransactionIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Shorter than the databases' own waits for a row. */
    private static final Duration BOUND = Duration.ofSeconds(40);

    private static final String DUPLICATE = "INSERT INTO purse VALUES (1, 0, 0)";

    @AutoClose static ProcessCluster cluster;
    private static RaftLockClient client;

    private final TableGuard guard = new TableGuard("purse_tokens");
    private final DistributedLock lock = client.lock("purse");
    @AutoClose private Connection pooled;
    @AutoClose private Connection observer;

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL", "MARIADB", "MARIADB_CONNECTOR_J"})
    @interface OnEachDatabase {}

    @BeforeAll
    static void startCluster() {
        cluster = ProcessCluster.layOut(Path.of("target", "guarded-transaction"), 1, List.of());
        cluster.start();
        client = RaftLockClient.builder().endpoints(cluster.endpoints()).build();
    }

    @AfterAll
    static void closeClient() {
        client.close();
    }

    private void open(Database database) throws SQLException {
        pooled = database.connect();
        observer = database.connect();
        Database.execute(
                observer,
                "DROP TABLE IF EXISTS purse_tokens, purse",
                "CREATE TABLE purse (id INT PRIMARY KEY, coins INT, fence BIGINT)",
                "INSERT INTO purse VALUES (1, 0, 0)");
        guard.createTable(observer);
    }

    private void run(SqlConsumer work) throws Exception {
        run(Tap.NONE, work);
    }

    private void run(Tap tap, SqlConsumer work) throws Exception {
        guard.run(tap.poolOf(pooled), lock, LIMIT, work);
    }

    private static void addCoin(Connection connection) throws SQLException {
        Database.execute(connection, "UPDATE purse SET coins = coins + 1");
    }

    private long coins() throws SQLException {
        return Database.number(observer, "SELECT coins FROM purse");
    }

    /** Runs a step between two writes, and returns what the call throws. */
    private Throwable failureOf(SqlConsumer step) throws SQLException {
        long before = coins();
        Throwable failure =
                catchThrowable(
                        () ->
                                run(
                                        connection -> {
                                            addCoin(connection);
                                            step.accept(connection);
                                            addCoin(connection);
                                        }));
        assertThat(coins()).isEqualTo(before);
        assertThat(lock.holdCount()).isZero();
        return failure;
    }

    private static void swallow(ThrowingCallable failing) {
        assertThat(catchThrowable(failing)).isNotNull();
    }

    private void loseLock() {
        swallowLoss(() -> lock.extend(Duration.ofMillis(1)));
        Await.until("the lock is lost", BOUND, () -> lock.remaining().isZero());
    }

    private static void swallowLoss(Runnable action) {
        try {
            action.run();
        } catch (LockLostException expected) {
            // The new deadline has passed already.
        }
    }

    @OnEachDatabase
    void theConnectionGoesBackAsItCame(Database database) throws Exception {
        open(database);
        if (database == Database.POSTGRESQL) {
            Database.execute(pooled, "SET idle_in_transaction_session_timeout = '7min'");
        } else if (database != Database.H2) {
            Database.execute(pooled, "SET wait_timeout = 777");
        }
        for (boolean autoCommit : new boolean[] {true, false}) {
            pooled.setAutoCommit(autoCommit);
            List<String> before = settings(database);
            run(GuardedTransactionIT::addCoin);
            assertThat(settings(database)).isEqualTo(before);
            assertThat(failureOf(used -> Database.execute(used, DUPLICATE)))
                    .isInstanceOf(SQLException.class);
            assertThat(settings(database)).isEqualTo(before);
        }
        assertThat(coins()).isEqualTo(2);
    }

    private List<String> settings(Database database) throws SQLException {
        List<String> settings = new ArrayList<>();
        settings.add(pooled.getAutoCommit() + " " + pooled.getNetworkTimeout());
        String query =
                switch (database) {
                    case H2 -> "SELECT 'lock', LOCK_TIMEOUT()";
                    case POSTGRESQL -> "SHOW ALL";
                    default -> "SHOW SESSION VARIABLES LIKE '%timeout%'";
                };
        try (Statement statement = pooled.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                settings.add(rows.getString(1) + "=" + rows.getString(2));
            }
        }
        if (!pooled.getAutoCommit()) {
            pooled.rollback();
        }
        return settings;
    }

    @OnEachDatabase
    void aSwallowedErrorCommitsNothing(Database database) throws Exception {
        open(database);
        SqlConsumer swallowing = used -> swallow(() -> Database.execute(used, DUPLICATE));
        assertThat(failureOf(swallowing)).hasMessageContaining("went on after an SQL error");
        assertThatThrownBy(() -> run(swallowing))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        failure -> assertThat(failure.getSQLState()).startsWith("23"));
    }

    @Test
    void anErrorThatOnlyTheDatabaseHasSeenCommitsNothing() throws Exception {
        open(Database.POSTGRESQL);
        assertThatThrownBy(() -> run(used -> swallow(() -> Database.execute(pooled, DUPLICATE))))
                .isInstanceOf(SQLException.class);
    }

    @Test
    void aDeadlockThatOnlyTheDatabaseHasSeenCommitsNothing() throws Exception {
        open(Database.MARIADB);
        // InnoDB rolls back the smaller transaction.
        observer.setAutoCommit(false);
        Database.execute(observer, "INSERT INTO purse SELECT seq, 0, 0 FROM seq_2_to_50");
        String first = "UPDATE purse SET coins = 7 WHERE id = 1";
        FutureTask<Void> rival =
                new FutureTask<>(
                        () -> {
                            Database.execute(observer, first);
                            observer.rollback();
                            return null;
                        });
        SqlConsumer work =
                connection -> {
                    Database.execute(connection, first);
                    new Thread(rival).start();
                    swallow(() -> Database.execute(pooled, "DELETE FROM purse WHERE id = 2"));
                    Database.execute(connection, first);
                };
        assertThatIllegalStateException().isThrownBy(() -> run(work));
        assertThat(rival).succeedsWithin(BOUND);
        assertThat(coins()).isZero();
    }

    @OnEachDatabase
    void theWorkMayGoOnFromASavepointAndCloseItsConnection(Database database) throws Exception {
        open(database);
        run(
                connection -> {
                    try (connection) {
                        addCoin(connection);
                        Savepoint savepoint = connection.setSavepoint();
                        swallow(() -> Database.execute(connection, DUPLICATE));
                        connection.rollback(savepoint);
                        Database.execute(connection, "SAVEPOINT own");
                        swallow(() -> Database.execute(connection, DUPLICATE));
                        Database.execute(connection, "ROLLBACK TO SAVEPOINT own");
                        addCoin(connection);
                    }
                });
        assertThat(coins()).isEqualTo(2);
    }

    @OnEachDatabase
    void aLaterSavepointDoesNotUndoAnError(Database database) throws Exception {
        open(database);
        assertThat(
                        failureOf(
                                used -> {
                                    swallow(
                                            () ->
                                                    Database.execute(
                                                            used.unwrap(Connection.class),
                                                            DUPLICATE));
                                    used.rollback(used.setSavepoint());
                                }))
                .isInstanceOf(SQLException.class);
    }

    @Test
    void theDriverHasItsTimeoutBeforeItFirstWaitsForTheDatabase() throws Exception {
        open(Database.MARIADB);
        List<Integer> timeouts = new ArrayList<>();
        Connection watched =
                (Connection)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Connection.class},
                                (self, method, arguments) -> {
                                    if (method.getName().equals("setAutoCommit")) {
                                        timeouts.add(pooled.getNetworkTimeout());
                                    }
                                    return method.invoke(pooled, arguments);
                                });
        guard.run(Tap.NONE.poolOf(watched), lock, LIMIT, GuardedTransactionIT::addCoin);
        assertThat(timeouts).isNotEmpty().doesNotContain(0);
    }

    @Test
    void onlyOneOfAClientsTransactionsIsInTheClustersQueue() throws Exception {
        open(Database.H2);
        List<FutureTask<Void>> others = new ArrayList<>();
        run(
                used -> {
                    for (int i = 0; i < 4; i++) {
                        FutureTask<Void> other =
                                new FutureTask<>(
                                        () -> {
                                            run(GuardedTransactionIT::addCoin);
                                            return null;
                                        });
                        Thread thread = new Thread(other);
                        thread.start();
                        others.add(other);
                        Await.until(
                                "it waits",
                                BOUND,
                                () -> thread.getState() == Thread.State.TIMED_WAITING);
                    }
                    client.lock("after their acquires").run(() -> {});
                    assertThat(client.details("purse").orElseThrow().waiterCount()).isZero();
                });
        for (FutureTask<Void> other : others) {
            other.get();
        }
        assertThat(coins()).isEqualTo(4);
    }

    @Test
    void aThreadThatIsStuckInItsWorkDoesNotStopTheOthersOfItsClient() throws Exception {
        open(Database.POSTGRESQL);
        FutureTask<Void> next =
                new FutureTask<>(
                        () -> {
                            guard.run(
                                    Tap.NONE.poolOf(observer),
                                    lock,
                                    LIMIT,
                                    GuardedTransactionIT::addCoin);
                            return null;
                        });
        swallow(
                () ->
                        guard.run(
                                Tap.NONE.poolOf(pooled),
                                lock,
                                Duration.ofSeconds(1),
                                used -> {
                                    new Thread(next).start();
                                    Await.until("the next has committed", BOUND, next::isDone);
                                }));
        assertThat(next).isDone();
        assertThat(coins()).isOne();
    }

    @Test
    void aGrantThatExpiresOnItsWayIsNotBlamedOnAnotherOwner() throws Exception {
        open(Database.H2);
        DistributedLock late =
                (DistributedLock)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DistributedLock.class},
                                new InvocationHandler() {
                                    private boolean hasExpired;

                                    @Override
                                    public Object invoke(
                                            Object self, Method method, Object[] arguments)
                                            throws Exception {
                                        if (method.getName().equals("tryLock") && !hasExpired) {
                                            hasExpired = true;
                                            return false;
                                        }
                                        return method.invoke(lock, arguments);
                                    }
                                });
        guard.run(Tap.NONE.poolOf(pooled), late, LIMIT, GuardedTransactionIT::addCoin);
        assertThat(coins()).isOne();
    }

    @OnEachDatabase
    void theWorkCannotEndItsTransaction(Database database) throws Exception {
        open(database);
        for (SqlConsumer end :
                List.<SqlConsumer>of(
                        Connection::commit,
                        Connection::rollback,
                        used -> used.setAutoCommit(true),
                        used -> used.createStatement().getConnection().commit(),
                        used -> swallow(used::commit),
                        used -> Database.execute(used, "ROLLBACK"))) {
            assertThat(failureOf(end)).isInstanceOf(IllegalStateException.class);
        }
    }

    @OnEachDatabase
    void aLaterTransactionDoesNotPassThoughItsFenceIsRaised(Database database) throws Exception {
        open(database);
        List<String> endings = new ArrayList<>(List.of("COMMIT"));
        if (database != Database.POSTGRESQL) {
            endings.add("CREATE INDEX by_coins ON purse (coins)");
        }
        for (String ending : endings) {
            SqlConsumer work =
                    connection -> {
                        Database.execute(connection, ending);
                        guard.check(connection, lock);
                        addCoin(connection);
                    };
            assertThatIllegalStateException()
                    .isThrownBy(() -> run(work))
                    .withMessageContaining("ended before its work did");
        }
        assertThat(coins()).isZero();
    }

    @OnEachDatabase
    void theHoldAndTheFenceAreCheckedBeforeTheCommit(Database database) throws Exception {
        open(database);
        assertThat(failureOf(used -> Database.execute(used, "DELETE FROM purse_tokens")))
                .hasMessageContaining("has not kept the token");
        assertThat(failureOf(used -> loseLock())).isInstanceOf(LockLostException.class);
    }

    @OnEachDatabase
    void eachLockOfASetIsFenced(Database database) throws Exception {
        open(database);
        DistributedLock set = client.lockSet("left", "right");
        guard.run(Tap.NONE.poolOf(pooled), set, LIMIT, GuardedTransactionIT::addCoin);
        observer.setAutoCommit(false);
        guard.check(observer, "right", new FencingToken(Long.MAX_VALUE));
        observer.setAutoCommit(true);
        assertThatThrownBy(
                        () ->
                                guard.run(
                                        Tap.NONE.poolOf(pooled),
                                        set,
                                        LIMIT,
                                        GuardedTransactionIT::addCoin))
                .isInstanceOf(StaleTokenException.class);
        assertThat(coins()).isOne();
    }

    @OnEachDatabase
    void aConnectionInATransactionIsRefusedAndLeftAlone(Database database) throws Exception {
        open(database);
        pooled.setAutoCommit(false);
        addCoin(pooled);
        assertThat(failureOf(used -> {})).hasMessageContaining("already in a transaction");
        pooled.commit();
        assertThat(coins()).isOne();
        if (database != Database.H2) {
            assertThat(Database.number(pooled, "SELECT coins FROM purse")).isOne();
            assertThat(failureOf(used -> {})).hasMessageContaining("already in a transaction");
        }
    }

    @Test
    void aConnectionThatMayNotCommitIsRefusedBeforeTheWork() throws Exception {
        open(Database.H2);
        pooled.setAutoCommit(false);
        AtomicBoolean hasRun = new AtomicBoolean();
        assertThatThrownBy(() -> run(failing("commit", "2D000"), used -> hasRun.set(true)))
                .isInstanceOf(SQLException.class);
        assertThat(hasRun).isFalse();
    }

    private static Tap failing(String failingCall, String state) {
        return (name, call) -> {
            if (name.startsWith(failingCall)) {
                throw new SQLException("failed on purpose", state);
            }
            return call.proceed();
        };
    }

    @OnEachDatabase
    void nothingAfterTheCommitMakesTheCallFail(Database database) throws Exception {
        open(database);
        AtomicBoolean hasCommitted = new AtomicBoolean();
        run(
                (name, call) -> {
                    if (hasCommitted.get()) {
                        throw new SQLException("the connection is broken", "08006");
                    }
                    Object result = call.proceed();
                    if (name.equals("commit")) {
                        hasCommitted.set(true);
                        loseLock();
                    }
                    return result;
                },
                GuardedTransactionIT::addCoin);
        assertThat(coins()).isOne();
    }

    @Test
    void aConnectionThatCannotBeRestoredIsNotUsedAgain() throws Exception {
        open(Database.MARIADB);
        run(failing("execute[SET @@", "HY000"), GuardedTransactionIT::addCoin);
        assertThat(coins()).isOne();
        assertThat(pooled.isClosed()).isTrue();
    }

    @OnEachDatabase
    void aFailedRollbackCommitsNothing(Database database) throws Exception {
        open(database);
        SqlConsumer work =
                connection -> {
                    addCoin(connection);
                    throw new ArithmeticException();
                };
        assertThatThrownBy(() -> run(failing("rollback", "HY000"), work))
                .isInstanceOf(ArithmeticException.class);
        assertThat(coins()).isZero();
    }

    @Test
    void aRefusedCommitIsAnSqlErrorAndAnUnansweredOneIsUnknown() throws Exception {
        open(Database.POSTGRESQL);
        Database.execute(
                observer, "ALTER TABLE purse ADD UNIQUE (fence) DEFERRABLE INITIALLY DEFERRED");
        assertThat(failureOf(used -> Database.execute(used, "INSERT INTO purse VALUES (2, 0, 0)")))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        failure -> assertThat(failure.getSQLState()).isEqualTo("23505"));
        for (String state : new String[] {"08006", "57P01", "40003", "HY000", null}) {
            assertThatThrownBy(() -> run(failing("commit", state), GuardedTransactionIT::addCoin))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasCauseInstanceOf(SQLException.class);
        }
    }

    @Test
    void theWorkDoesNotRunWithoutAHoldOfItsOwn() throws Exception {
        open(Database.H2);
        DataSource pool = Tap.NONE.poolOf(pooled);
        SqlConsumer work = GuardedTransactionIT::addCoin;
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> guard.run(pool, client.readWriteLock("rw").readLock(), LIMIT, work));
        lock.run(() -> assertThatIllegalStateException().isThrownBy(() -> run(work)));
        try (LockGrant other = lock.acquire()) {
            assertThatThrownBy(() -> guard.call(pool, lock, Duration.ZERO, LIMIT, used -> other))
                    .isInstanceOf(TimeoutException.class);
        }
        Tap exhausted =
                (name, call) -> {
                    if (name.equals("getConnection")) {
                        loseLock();
                    }
                    return call.proceed();
                };
        assertThatThrownBy(() -> run(exhausted, work)).isInstanceOf(LockLostException.class);
        assertThat(coins()).isZero();
        guard.run(pool, client.readWriteLock("rw").writeLock(), LIMIT, work);
        assertThat(coins()).isOne();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theWorkMayIdleForTheWholeLimitEvenAfterAWait(Database database) throws Exception {
        open(database);
        Tap slowPool =
                (name, call) -> {
                    if (name.equals("getConnection")) {
                        Thread.sleep(2000);
                    }
                    return call.proceed();
                };
        guard.run(
                slowPool.poolOf(pooled),
                lock,
                Duration.ofSeconds(4),
                connection -> {
                    long start = System.nanoTime();
                    Await.until(
                            "3.6 s have passed", BOUND, () -> System.nanoTime() - start > 3.6e9);
                    addCoin(connection);
                });
        assertThat(coins()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    @Tag("long")
    void aHolderThatStopsReadingALargeResultIsDisconnected(Database database) throws Exception {
        open(database);
        // Each row is larger than the buffers of a socket.
        String query =
                database == Database.POSTGRESQL
                        ? "COPY (SELECT REPEAT('x', 8000000) FROM generate_series(1, 9)) TO STDOUT"
                        : "SELECT REPEAT('x', 8000000) FROM seq_1_to_9";
        SqlConsumer work =
                connection -> {
                    if (database == Database.POSTGRESQL) {
                        connection.unwrap(PGConnection.class).getCopyAPI().copyOut(query);
                    } else {
                        Statement statement = connection.createStatement();
                        statement.setFetchSize(1);
                        statement.executeQuery(query);
                    }
                    try {
                        guard.run(
                                Tap.NONE.poolOf(observer),
                                client.lock("probe"),
                                Duration.ofSeconds(10),
                                used ->
                                        guard.check(
                                                used,
                                                "purse",
                                                client.lock("probe").fencingToken()));
                    } catch (InterruptedException | TimeoutException failure) {
                        throw new AssertionError(failure);
                    }
                    pooled.abort(Runnable::run);
                    throw new ArithmeticException("the next holder has passed");
                };
        assertThatThrownBy(
                        () -> guard.run(Tap.NONE.poolOf(pooled), lock, Duration.ofSeconds(2), work))
                .isInstanceOf(LockLostException.class)
                .hasStackTraceContaining("the next holder has passed");
    }

    @OnEachDatabase
    void aGuardWaitsForARowNoLongerThanItsHoldLasts(Database database) throws Exception {
        open(database);
        ColumnGuard purses = new ColumnGuard("purse", "id", "fence");
        observer.setAutoCommit(false);
        guard.check(observer, "purse", new FencingToken(1));
        addCoin(observer);
        pooled.setAutoCommit(false);
        List<String> before = settings(database);
        LockGrant grant = lock.acquire(AcquireOptions.defaults().maxHold(LIMIT));
        swallowLoss(() -> grant.extend(Duration.ofMillis(300)));
        FencingToken token = grant.token();
        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> guard.check(pooled, grant),
                        () -> purses.raiseFence(pooled, token, 1),
                        () -> purses.update(pooled, token, 1, "coins = 7"))) {
            long start = System.nanoTime();
            assertThatThrownBy(call)
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("an earlier holder of the lock is paused");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(BOUND);
            pooled.rollback();
        }
        assertThat(settings(database)).isEqualTo(before);
        swallowLoss(grant::release);
    }
}
