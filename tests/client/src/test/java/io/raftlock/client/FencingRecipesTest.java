package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.HighWaterMarks;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The fencing recipes of the README and docs/develop/fencing.md, as they stand there. Two holders
 * deposit 50 and 7 on a balance of 100. The first loses its lock after its read, and writes when
 * the second has read or is kept from reading.
 */
class FencingRecipesTest extends ThreadedClient {
    private static final Path THIS_FILE =
            Path.of("src/test/java/io/raftlock/client/FencingRecipesTest.java");

    private final DriverManagerDataSource dataSource =
            new DriverManagerDataSource("jdbc:h2:mem:recipes;LOCK_TIMEOUT=120000");
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    private Service service;
    private Connection keepsDatabaseOpen;

    private interface Recipe {
        void deposit(Holder holder, Connection connection) throws Exception;
    }

    /** The balance after the late write of the first holder, and in the end. */
    private record Balances(long afterLateWrite, long last) {
        static final Balances LATE_WRITE_REFUSED = new Balances(100, 107);
        static final Balances SECOND_HOLDER_WAITED = new Balances(150, 157);
        static final Balances UPDATE_LOST = new Balances(150, 107);
    }

    private record Request(String lockName, FencingToken token, long balance) {}

    private final class Service {
        HighWaterMarks marks = new HighWaterMarks(client);

        long onRead(Request request) throws Exception {
            return marks.call(request.lockName(), request.token(), () -> load(request));
        }

        void onWrite(Request request) {
            marks.run(request.lockName(), request.token(), () -> store(request));
        }

        private long load(Request request) {
            return jdbc.queryForObject(
                    "SELECT balance FROM account WHERE id = ?", Long.class, request.lockName());
        }

        private void store(Request request) {
            jdbc.update(
                    "UPDATE account SET balance = ? WHERE id = ?",
                    request.balance(),
                    request.lockName());
        }
    }

    /** Makes one deposit by one of the recipes, and pauses after its read. */
    private final class Holder {
        final long amount;
        final CompletableFuture<Void> hasRead = new CompletableFuture<>();
        final CompletableFuture<Void> resumed = new CompletableFuture<>();

        Holder(long amount) {
            this.amount = amount;
        }

        void asInTheReadme() throws Exception {
            TableGuard guard = new TableGuard();
            try (Connection connection = dataSource.getConnection()) {
                guard.createTable(connection);
            }
            guard.run(
                    dataSource,
                    client.lock("accounts/A-7"),
                    connection -> {
                        long balance = readBalance(connection, "A-7");
                        writeBalance(connection, "A-7", balance + amount);
                    });
        }

        void withColumnGuard(Connection connection) throws SQLException {
            try (LockGrant grant = lock.acquire()) {
                FencingToken token = grant.token();
                ColumnGuard accounts = new ColumnGuard("account", "id", "fence");
                accounts.raiseFenceOrThrow(connection, token, "A-7");
                long balance = readBalance(connection, "A-7");
                accounts.updateOrThrow(connection, token, "A-7", "balance = ?", balance + amount);
            }
        }

        void checkingOnlyTheWrite(Connection connection) throws SQLException {
            try (LockGrant grant = lock.acquire()) {
                long balance = readBalance(connection, "A-7");
                new ColumnGuard("account", "id", "fence")
                        .update(connection, grant.token(), "A-7", "balance = ?", balance + amount);
            }
        }

        void withTableGuard(Connection connection) throws SQLException {
            TableGuard guard = new TableGuard();
            try (LockGrant grant = client.lock("orders/42").acquire()) {
                connection.setAutoCommit(false);
                guard.check(connection, grant);
                book(connection);
                connection.commit();
            }
        }

        void inSpringTransaction() {
            TableGuard guard = new TableGuard();
            try (LockGrant grant = lock.acquire()) {
                new TransactionTemplate(new DataSourceTransactionManager(dataSource))
                        .executeWithoutResult(
                                status -> {
                                    jdbc.execute(
                                            (Connection connection) ->
                                                    guard.check(connection, grant));
                                    jdbc.update(
                                            "UPDATE account SET balance = ?",
                                            pauseAfter(balance()) + amount);
                                });
            }
        }

        void inPlainSql() throws IOException {
            List<String> statements = blocks("sql", guardsSection()).get(0).lines().toList();
            NamedParameterJdbcTemplate sql = new NamedParameterJdbcTemplate(jdbc);
            try (LockGrant grant = lock.acquire()) {
                long token = grant.token().value();
                Map<String, ?> row = Map.of("id", "A-7", "token", token);
                assertThat(sql.update(statements.get(0), row)).isOne();
                long balance = pauseAfter(sql.queryForObject(statements.get(1), row, Long.class));
                sql.update(
                        statements.get(2),
                        Map.of("id", "A-7", "token", token, "balance", balance + amount));
            }
        }

        void throughService() throws Exception {
            try (LockGrant grant = client.lock("A-7").acquire()) {
                long balance = pauseAfter(service.onRead(new Request("A-7", grant.token(), 0)));
                service.onWrite(new Request("A-7", grant.token(), balance + amount));
            }
        }

        private void book(Connection connection) {
            long balance = readBalance(connection, "A-7");
            writeBalance(connection, "A-7", balance + amount);
        }

        private void writeBalance(Connection connection, String id, long balance) {
            on(connection).update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
        }

        private long readBalance(Connection connection, String id) {
            return pauseAfter(
                    on(connection)
                            .queryForObject(
                                    "SELECT balance FROM account WHERE id = ?", Long.class, id));
        }

        private long pauseAfter(long balance) {
            hasRead.complete(null);
            resumed.join();
            return balance;
        }
    }

    @BeforeEach
    void openDatabase() throws SQLException {
        service = new Service();
        keepsDatabaseOpen = dataSource.getConnection();
        jdbc.execute("CREATE TABLE account (id VARCHAR PRIMARY KEY, balance INT, fence BIGINT)");
        jdbc.execute("INSERT INTO account VALUES ('A-7', 100, 0)");
        // With a row for each lock, so that H2 reports a waiting check as blocked.
        new TableGuard().createTable(keepsDatabaseOpen);
        jdbc.execute(
                "INSERT INTO raft_lock_guard VALUES ('orders/42', 0), ('k', 0), ('accounts/A-7', 0)");
    }

    @AfterEach
    void closeDatabase() throws SQLException {
        keepsDatabaseOpen.close();
    }

    @Test
    void theReadmeRefusesTheLateWrite() throws Exception {
        assertThat(race((holder, connection) -> holder.asInTheReadme()))
                .isEqualTo(Balances.LATE_WRITE_REFUSED);
    }

    @Test
    void aColumnGuardRefusesTheLateWrite() throws Exception {
        assertThat(race(Holder::withColumnGuard)).isEqualTo(Balances.LATE_WRITE_REFUSED);
    }

    @Test
    void plainSqlRefusesTheLateWrite() throws Exception {
        assertThat(race((holder, connection) -> holder.inPlainSql()))
                .isEqualTo(Balances.LATE_WRITE_REFUSED);
    }

    @Test
    void aServiceRefusesTheLateWrite() throws Exception {
        assertThat(race((holder, connection) -> holder.throughService()))
                .isEqualTo(Balances.LATE_WRITE_REFUSED);
    }

    @Test
    void aTableGuardKeepsTheSecondHolderWaiting() throws Exception {
        assertThat(race(Holder::withTableGuard)).isEqualTo(Balances.SECOND_HOLDER_WAITED);
    }

    @Test
    void aTableGuardInATransactionOfSpringKeepsTheSecondHolderWaiting() throws Exception {
        assertThat(race((holder, connection) -> holder.inSpringTransaction()))
                .isEqualTo(Balances.SECOND_HOLDER_WAITED);
    }

    @Test
    void checkingOnlyTheWriteLosesAnUpdate() throws Exception {
        assertThat(race(Holder::checkingOnlyTheWrite)).isEqualTo(Balances.UPDATE_LOST);
    }

    @Test
    void thePagesHaveNoOtherRecipes() throws IOException {
        String code = codeOf(Files.readString(THIS_FILE));
        assertThat(blocks("java", guardsSection()))
                .hasSize(5)
                .allMatch(block -> code.contains(codeOf(block)));
        String readme = blocks("java", Files.readString(SourceTree.file("README.md"))).get(0);
        assertThat(code).contains(codeOf(readme.substring(readme.indexOf('{') + 1)));
    }

    private Balances race(Recipe recipe) throws Exception {
        Holder first = new Holder(50);
        Holder second = new Holder(7);
        FutureTask<Void> firstDeposit = start(recipe, first);
        first.hasRead.get();
        onLoop(() -> server.expire(client.sessionId().orElseThrow()));
        awaitOnLoop(() -> client.sessionState() == SessionState.LOST);

        FutureTask<Void> secondDeposit = start(recipe, second);
        while (!second.hasRead.isDone() && !isAnyoneBlocked()) {
            LockSupport.parkNanos(100_000);
        }
        first.resumed.complete(null);
        firstDeposit.get();
        long afterLateWrite = balance();
        second.resumed.complete(null);
        secondDeposit.get();
        return new Balances(afterLateWrite, balance());
    }

    private FutureTask<Void> start(Recipe recipe, Holder holder) {
        return inThread(
                () -> {
                    try (Connection connection = dataSource.getConnection()) {
                        recipe.deposit(holder, connection);
                    } catch (StaleTokenException | LockLostException expected) {
                        // The balances show whether the write was accepted.
                    } finally {
                        holder.hasRead.complete(null);
                    }
                    return null;
                });
    }

    private boolean isAnyoneBlocked() {
        return jdbc.queryForObject(
                "SELECT COUNT(blocker_id) > 0 FROM information_schema.sessions", Boolean.class);
    }

    private long balance() {
        return jdbc.queryForObject("SELECT balance FROM account", Long.class);
    }

    private static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private static String guardsSection() throws IOException {
        String page = Files.readString(SourceTree.file("docs/develop/fencing.md"));
        return page.substring(0, page.indexOf("\n## Commit before you release"));
    }

    private static List<String> blocks(String language, String page) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(page)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static String codeOf(String text) {
        return text.replaceAll("//[^\n]*", "").replaceAll("\\s", "");
    }
}
