package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A read-modify-write behind the fence of a {@link ColumnGuard}, in real databases. */
class RaisedFenceIT {
    private static final FencingToken EARLIER = new FencingToken(10);
    private static final FencingToken LATER = new FencingToken(20);
    private static final long WAITS_MILLIS = 100;
    private static final long BOUND_SECONDS = 120;

    private final ColumnGuard guard = new ColumnGuard("wallet", "id", "fence");

    static Stream<Arguments> databases() {
        return combine(
                Connection.TRANSACTION_READ_COMMITTED,
                Connection.TRANSACTION_REPEATABLE_READ,
                Connection.TRANSACTION_SERIALIZABLE);
    }

    /** Without SERIALIZABLE, where a read in MariaDB blocks writers. */
    static Stream<Arguments> databasesWhoseReadsDoNotLock() {
        return combine(
                Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ);
    }

    private static Stream<Arguments> combine(int... levels) {
        return Stream.of(Database.values())
                .flatMap(
                        database ->
                                IntStream.of(levels)
                                        .mapToObj(level -> Arguments.of(database, level)));
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aLateWriteIsRefusedOnceTheNextHolderHasRead(Database database, int isolation)
            throws SQLException {
        try (Connection earlier = createWallet(database, isolation);
                Connection later = database.connect(isolation)) {
            later.setAutoCommit(true);
            long seenByEarlier = read(earlier, EARLIER);
            long seenByLater = read(later, LATER);
            assertThatThrownBy(() -> write(earlier, EARLIER, seenByEarlier + 50))
                    .isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(() -> read(earlier, EARLIER))
                    .isInstanceOf(StaleTokenException.class);
            write(later, LATER, seenByLater + 7);
            assertThat(balance(earlier)).isEqualTo(107);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void theNextHolderWaitsForAnOpenTransactionAndReadsItsWrite(Database database, int isolation)
            throws Exception {
        try (Connection later = createWallet(database, isolation);
                Connection earlier = database.connect(isolation)) {
            later.setAutoCommit(false);
            long seenByEarlier = read(earlier, EARLIER);
            FutureTask<Long> seenByLater =
                    new FutureTask<>(() -> readWithRetry(database, later, LATER));
            new Thread(seenByLater).start();
            assertThatThrownBy(() -> seenByLater.get(WAITS_MILLIS, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
            write(earlier, EARLIER, seenByEarlier + 50);
            earlier.commit();
            assertThat(seenByLater.get(BOUND_SECONDS, TimeUnit.SECONDS)).isEqualTo(150);
        }
    }

    @ParameterizedTest
    @MethodSource("databasesWhoseReadsDoNotLock")
    void aSnapshotFromBeforeTheFenceHidesNoWrite(Database database, int isolation)
            throws SQLException {
        try (Connection other = createWallet(database, isolation);
                Connection later = database.connect(isolation)) {
            assertThat(balance(later)).isEqualTo(100);
            write(other, EARLIER, 150);
            assertThat(readWithRetry(database, later, LATER)).isEqualTo(150);
        }
    }

    @ParameterizedTest
    @MethodSource("databasesWhoseReadsDoNotLock")
    void aSnapshotHidesNoWriteIfAnotherConnectionHasRaisedTheFenceToTheSameToken(
            Database database, int isolation) throws SQLException {
        try (Connection other = createWallet(database, isolation);
                Connection later = database.connect(isolation)) {
            assertThat(balance(later)).isEqualTo(100);
            write(other, EARLIER, 150);
            assertThat(guard.raiseFence(other, LATER, 1)).isTrue();
            assertThat(readWithRetry(database, later, LATER)).isEqualTo(150);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aHolderMayRaiseTheFenceAgain(Database database, int isolation) throws SQLException {
        try (Connection connection = createWallet(database, isolation)) {
            assertThat(read(connection, LATER)).isEqualTo(100);
            assertThat(read(connection, LATER)).isEqualTo(100);
            connection.setAutoCommit(false);
            write(connection, LATER, read(connection, LATER) + 7);
            assertThat(read(connection, LATER)).isEqualTo(107);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aRollbackLowersTheFence(Database database, int isolation) throws SQLException {
        try (Connection earlier = createWallet(database, isolation);
                Connection later = database.connect(isolation)) {
            assertThat(read(later, LATER)).isEqualTo(100);
            later.rollback();
            write(earlier, EARLIER, 150);
            assertThat(read(later, LATER)).isEqualTo(150);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aMissingRowHasNoFenceUntilItIsInserted(Database database, int isolation)
            throws SQLException {
        try (Connection connection = createWallet(database, isolation);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            assertThat(guard.raiseFence(connection, LATER, 2)).isFalse();
            statement.execute("INSERT INTO wallet VALUES (2, 0, 0)");
            assertThat(guard.raiseFence(connection, LATER, 2)).isTrue();
            assertThatThrownBy(() -> guard.raiseFence(connection, EARLIER, 2))
                    .isInstanceOf(StaleTokenException.class);
        }
    }

    /** Creates a row with a NULL fence, and returns a connection in auto-commit mode. */
    private static Connection createWallet(Database database, int isolation) throws SQLException {
        Connection connection = database.connect(isolation);
        connection.setAutoCommit(true);
        try (Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS wallet");
            statement.execute(
                    "CREATE TABLE wallet (id INT PRIMARY KEY, balance BIGINT, fence BIGINT)");
            statement.execute("INSERT INTO wallet VALUES (1, 100, NULL)");
        }
        return connection;
    }

    private long readWithRetry(Database database, Connection connection, FencingToken token)
            throws SQLException {
        try {
            return read(connection, token);
        } catch (SQLException e) {
            connection.rollback();
            if (!database.isSerializationFailure(e)
                    || connection.getTransactionIsolation()
                            == Connection.TRANSACTION_READ_COMMITTED) {
                throw e;
            }
            return read(connection, token);
        }
    }

    private long read(Connection connection, FencingToken token) throws SQLException {
        assertThat(guard.raiseFence(connection, token, 1)).isTrue();
        return balance(connection);
    }

    private void write(Connection connection, FencingToken token, long balance)
            throws SQLException {
        assertThat(guard.update(connection, token, 1, "balance = ?", balance)).isTrue();
    }

    private static long balance(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT balance FROM wallet WHERE id = 1")) {
            assertThat(rows.next()).isTrue();
            return rows.getLong(1);
        }
    }
}
