package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** What the tests of stopped holders share: a node, an operator, and a purse in a database. */
abstract class GuardedPurse {
    /** Shorter than the databases' own waits for a row, and than the idle limit. */
    static final Duration BOUND = Duration.ofSeconds(40);

    private static final String SECRET = "secret-of-this-test";

    private static ProcessCluster cluster;
    static RaftLockClient client;

    private final String id = UUID.randomUUID().toString().substring(0, 8);
    final String purse = "purse_" + id;
    final String tokens = "tokens_" + id;
    final TableGuard guard = new TableGuard(tokens);
    final DistributedLock lock = client.lock(purse);

    private final List<Connection> connections = new ArrayList<>();
    private Callable<Connection> database;

    /** In auto-commit mode. */
    Connection observer;

    @BeforeAll
    static void startCluster(@TempDir Path folder) {
        cluster = ProcessCluster.layOut(folder, 1, List.of("admin-secret: " + SECRET));
        cluster.start();
        client = RaftLockClient.builder().endpoints(cluster.endpoints()).build();
    }

    @AfterAll
    static void stopCluster() {
        client.close(Duration.ZERO);
        cluster.close();
    }

    @AfterEach
    void dropTables() throws SQLException {
        for (Connection connection : connections) {
            connection.close();
        }
        if (observer != null) {
            try (Connection last = observer) {
                Database.execute(last, "DROP TABLE " + purse + ", " + tokens);
            }
        }
    }

    void open(Callable<Connection> source) throws Exception {
        database = source;
        observer = source.call();
        Database.execute(
                observer,
                "CREATE TABLE " + purse + " (id INT PRIMARY KEY, coins INT, fence BIGINT)",
                "INSERT INTO " + purse + " VALUES (1, 0, 0)");
        guard.createTable(observer);
    }

    /** Returns a connection that the test need not close. */
    Connection connect() throws Exception {
        return closeLater(database.call());
    }

    Connection closeLater(Connection connection) {
        connections.add(connection);
        return connection;
    }

    /** As {@link #connect}, with auto-commit off. */
    Connection begin() throws Exception {
        Connection connection = connect();
        connection.setAutoCommit(false);
        return connection;
    }

    void addCoin(Connection connection) throws SQLException {
        Database.execute(connection, "UPDATE " + purse + " SET coins = coins + 1");
    }

    long coins() throws SQLException {
        return Database.number(observer, "SELECT coins FROM " + purse);
    }

    void releaseByForce() {
        Request release =
                new Request.ForceRelease(
                        SECRET, new LockName(purse), 0, Request.ForceRelease.UNTIL_HEARD, "");
        assertThat(new ClusterOperator(List.of(cluster.endpoints()), SECRET).askLeader(release))
                .isInstanceOf(Response.Done.class);
    }

    static <T> FutureTask<T> inThread(Callable<T> task) {
        FutureTask<T> future = new FutureTask<>(task);
        Thread.ofVirtual().start(future);
        return future;
    }
}
