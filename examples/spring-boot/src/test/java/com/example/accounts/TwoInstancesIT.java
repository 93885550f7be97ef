package com.example.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Two instances of the service, of which one is suspended past its locks, and then stopped. */
@Timeout(900)
class TwoInstancesIT {
    private static final int SESSION_SECONDS = 2;

    @TempDir Path folder;
    private TestCluster cluster;
    private DatabaseServer database;
    private ServiceProcess one;
    private ServiceProcess other;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster();
        database = new DatabaseServer(folder);
        one = launch();
        one.awaitReady();
        other = launch();
        other.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        for (ServiceProcess instance : List.of(one, other)) {
            instance.process().destroyForcibly().waitFor();
        }
        database.close();
        cluster.close();
    }

    private ServiceProcess launch() throws IOException {
        return ServiceProcess.start(
                folder,
                List.of(
                        "--interest.cron=*/2 * * * * *",
                        "--raft-lock.endpoints=" + cluster.endpoints(),
                        "--raft-lock.session-ttl=" + SESSION_SECONDS + "s",
                        "--spring.datasource.url=" + database.url()));
    }

    @Test
    void losesNoDepositAndRunsNoJobTwice() throws Exception {
        Deposits deposits = new Deposits(() -> List.of(one, other));
        try (deposits) {
            deposits.await();
            one.signal("STOP");
            TimeUnit.SECONDS.sleep(2 * SESSION_SECONDS);
            one.signal("CONT");
            deposits.await();
            TimeUnit.SECONDS.sleep(2);
            one.stop();
            TimeUnit.SECONDS.sleep(2);
            deposits.await();
        }

        assertThat(database.query("SELECT balance FROM account WHERE id = 7"))
                .isBetween(deposits.confirmed(), deposits.tried());
        assertThat(database.query("SELECT COUNT(*) FROM interest_run")).isGreaterThan(3);
        // Due every two seconds, on both instances.
        assertThat(
                        database.query(
                                "SELECT MIN(DATEDIFF(MICROSECOND, a.started_at, b.started_at))"
                                        + " FROM interest_run a JOIN interest_run b"
                                        + " ON a.started_at < b.started_at"))
                .as("microseconds between the two closest runs")
                .isGreaterThanOrEqualTo(1_000_000);
    }
}
