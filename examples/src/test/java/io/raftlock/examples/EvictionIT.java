package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/** Whose transaction a holder ends in PostgreSQL, and whose it spares. */
class EvictionIT extends GuardedPurse {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.raftlock.client.guard");
    private static final FencingToken OLD = new FencingToken(1);

    private final ColumnGuard rows = new ColumnGuard(purse, "id", "fence");
    private final String role = "role_of_" + purse;
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    warnings.add(event.getFormattedMessage());
                }
            };

    enum Call {
        CHECK,
        RAISE,
        UPDATE
    }

    @BeforeEach
    void open() throws Exception {
        open(Database.POSTGRESQL::connect);
        Database.execute(
                observer,
                "CREATE ROLE " + role + " LOGIN",
                "GRANT ALL ON " + purse + ", " + tokens + " TO " + role);
        appender.start();
        LOG.addAppender(appender);
        LOG.setLevel(Level.WARN);
    }

    @AfterEach
    @Override
    void dropTables() throws SQLException {
        LOG.detachAppender(appender);
        super.dropTables();
        try (Connection connection = Database.POSTGRESQL.connect()) {
            Database.execute(connection, "DROP ROLE " + role);
        }
    }

    /** Begins a transaction with a login that has no privileges but those on the tables. */
    private Connection beginAsUser() throws SQLException {
        Connection connection =
                closeLater(
                        DriverManager.getConnection(Database.POSTGRESQL.url() + "&user=" + role));
        connection.setAutoCommit(false);
        return connection;
    }

    private boolean pass(Call call, Connection connection, FencingToken token) throws SQLException {
        return switch (call) {
            case CHECK -> guard.check(connection, purse, token).equals(token);
            case RAISE -> rows.raiseFence(connection, token, 1);
            case UPDATE -> rows.update(connection, token, 1L, "coins = coins + ?", 0);
        };
    }

    /** Checks that the waiter says why it waits, and passes only after the other has committed. */
    private void assertSpared(Connection other, String reason, Callable<?> waiter)
            throws Exception {
        FutureTask<?> waiting = inThread(waiter);
        Await.until("it has given up", BOUND, () -> !warnings.isEmpty() || waiting.isDone());
        assertThat(warnings).singleElement().asString().contains("keeps waiting", reason);
        assertThat(waiting).isNotDone();
        other.commit();
        assertThat(waiting).succeedsWithin(BOUND);
    }

    @ParameterizedTest
    @CsvSource({"CHECK, false", "CHECK, true", "RAISE, true", "UPDATE, false"})
    void theNextHolderEndsAnEarlierTransaction(Call call, boolean hasCommittedBefore)
            throws Exception {
        Connection frozen = beginAsUser();
        if (hasCommittedBefore) {
            pass(call, frozen, OLD);
            frozen.commit();
        }
        pass(call, frozen, OLD);
        addCoin(frozen);
        Connection next = beginAsUser();
        Database.execute(
                next, "SET lock_timeout = 77", "INSERT INTO " + purse + " VALUES (2, 0, 0)");

        try (LockGrant grant = lock.acquire()) {
            long start = System.nanoTime();
            assertThat(pass(call, next, grant.token())).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isGreaterThan(Duration.ofSeconds(1));
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("token " + grant.token().value() + " has ended", "the token 1,");
            assertThat(
                            Database.number(
                                    next,
                                    "SELECT setting FROM pg_settings WHERE name = 'lock_timeout'"))
                    .isEqualTo(77);
            next.commit();
        }

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        assertThat(Database.number(observer, "SELECT COUNT(*) FROM " + purse + " WHERE coins = 0"))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prepareThreshold=-1",
                "autosave=always&cleanupSavepoints=true",
                "preferQueryMode=simple"
            })
    void theDriversOptionsMakeNoDifference(String options) throws Exception {
        Connection frozen = begin();
        rows.raiseFenceOrThrow(frozen, OLD, new BigDecimal("1.0"));
        Connection next =
                closeLater(DriverManager.getConnection(Database.POSTGRESQL.url() + "&" + options));
        next.setAutoCommit(false);
        try (LockGrant grant = lock.acquire()) {
            assertThat(inThread(() -> rows.raiseFence(next, grant.token(), 1)))
                    .succeedsWithin(BOUND);
            next.commit();
        }
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void aHolderThatFrozeWhileItInsertedTheRowIsEndedEvenFromAutoCommitMode() throws Exception {
        Connection frozen = begin();
        try (LockGrant earlier = lock.acquire()) {
            assertThat(rows.raiseFence(frozen, earlier.token(), 2)).isFalse();
            Database.execute(frozen, "INSERT INTO " + purse + " VALUES (2, 0, 0)");
        }
        try (LockGrant grant = lock.acquire()) {
            assertThat(rows.raiseFence(observer, grant.token(), 2)).isFalse();
        }
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void aTokenFromANumberEndsNobody() throws Exception {
        Connection earlier = begin();
        guard.check(earlier, purse, OLD);
        try (LockGrant grant = lock.acquire()) {
            FencingToken rebuilt = new FencingToken(grant.token().value());
            assertSpared(earlier, "this process holds", () -> guard.check(begin(), purse, rebuilt));
        }
    }

    @Test
    void aLaterOrEqualHolderIsSpared() throws Exception {
        try (LockGrant grant = lock.acquire()) {
            Connection same = begin();
            guard.check(same, grant);
            assertSpared(same, "not an earlier holder", () -> guard.check(begin(), grant));
        }
    }

    @Test
    void evenASuperuserSparesAnotherLogin() throws Exception {
        Connection earlier = beginAsUser();
        guard.check(earlier, purse, OLD);
        try (LockGrant grant = lock.acquire()) {
            assertSpared(earlier, "another login", () -> guard.check(begin(), grant));
        }
    }

    @Test
    void aRoleThatMayNotSignalWaitsInAnUnspoiledTransaction() throws Exception {
        Connection earlier = begin();
        guard.check(earlier, purse, OLD);
        Connection next = begin();
        Database.execute(next, "SET ROLE " + role);
        try (LockGrant grant = lock.acquire()) {
            assertSpared(earlier, "SET ROLE", () -> guard.check(next, grant));
        }
    }

    @Test
    void aGuardThatIsTurnedOffNeitherEndsNorIsEnded() throws Exception {
        TableGuard off = guard.endFrozenTransactions(false);
        Connection earlier = begin();
        Connection next = begin();
        off.check(earlier, purse, OLD);
        earlier.commit();
        off.check(earlier, purse, OLD);
        try (LockGrant grant = lock.acquire()) {
            assertSpared(earlier, "shows no token", () -> guard.check(next, grant));
        }
        Database.execute(earlier, "SET lock_timeout = '1500ms'");
        try (LockGrant grant = lock.acquire()) {
            assertThatThrownBy(() -> off.check(earlier, grant)).hasMessageContaining("timed out");
        }
        next.commit();
    }

    @Test
    void anotherTenantWithTheSameKeyIsNeitherAwaitedNorEnded() throws Exception {
        Database.execute(
                observer,
                "ALTER TABLE "
                        + purse
                        + " DROP CONSTRAINT "
                        + purse
                        + "_pkey, ADD tenant TEXT DEFAULT 'a', ENABLE ROW LEVEL SECURITY",
                "INSERT INTO " + purse + " VALUES (1, 0, 0, 'b')",
                "CREATE POLICY own ON "
                        + purse
                        + " USING (tenant = current_setting('app.tenant'))");
        Connection healthy = beginAs("a");
        try (LockGrant ofA = client.lock(purse + "/a").acquire()) {
            rows.raiseFenceOrThrow(healthy, ofA.token(), 1);

            // While its row is in the way for another reason.
            Connection unguarded = beginAs("b");
            Connection frozen = beginAs("b");
            addCoin(unguarded);
            try (LockGrant ofB = lock.acquire()) {
                assertSpared(
                        unguarded, "another lock", () -> rows.raiseFence(frozen, ofB.token(), 1));
            }

            // While its own predecessor is frozen.
            try (LockGrant ofB = lock.acquire()) {
                rows.raiseFenceOrThrow(beginAs("b"), ofB.token(), 1);
            }
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            healthy.commit();
        }
    }

    private Connection beginAs(String tenant) throws SQLException {
        Connection connection = beginAsUser();
        Database.execute(connection, "SET app.tenant = '" + tenant + "'");
        return connection;
    }

    @Test
    void aTransactionMarksAtMost32RowsAndNothingOutlastsIt() throws Exception {
        String marks =
                "SELECT COUNT(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()";
        Database.execute(
                observer, "INSERT INTO " + purse + " SELECT generate_series(2, 100), 0, 0");
        Connection connection = begin();
        for (int id = 1; id <= 100; id++) {
            rows.raiseFenceOrThrow(connection, OLD, id);
            rows.updateOrThrow(connection, OLD, id, "coins = 1");
        }
        assertThat(Database.number(connection, marks)).isEqualTo(2 * 32);
        connection.commit();
        assertThat(Database.number(connection, marks)).isZero();
    }

    @Test
    void aTimeLimitCoversABatchAndNothingAfterIt() throws Exception {
        String timeout =
                "(SELECT setting::int FROM pg_settings WHERE name = 'transaction_timeout')";
        Connection connection = closeLater(Database.connectToNewPostgreSql());
        Database.execute(connection, "CREATE TEMPORARY TABLE seen (millis INT)");
        TableGuard temporary = new TableGuard("pg_temp.tokens");
        temporary.createTable(connection);
        temporary.run(
                Tap.NONE.poolOf(connection),
                lock,
                Duration.ofMinutes(10),
                used -> {
                    try (PreparedStatement insert =
                            used.prepareStatement("INSERT INTO seen SELECT " + timeout)) {
                        insert.addBatch();
                        insert.executeBatch();
                    }
                    assertThat(Database.number(used, "SELECT " + timeout)).isZero();
                });
        assertThat(Database.number(connection, "SELECT millis FROM seen"))
                .isBetween(300_000L, 601_000L);
    }
}
