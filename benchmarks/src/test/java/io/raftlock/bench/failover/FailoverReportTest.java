package io.raftlock.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Setup;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

class FailoverReportTest {
    private static final Contender OWN = new Contender.Current(PeerSystem.RAFT_LOCK);
    private static final Contender ETCD = new Contender.Current(PeerSystem.ETCD);
    private static final Contender RELEASE =
            new Contender.Baseline(
                    "abc123",
                    Path.of("raft-lock-server-0.1.0.jar"),
                    Path.of("raft-lock-client-0.1.0.jar"));

    @TempDir private Path folder;
    private FailoverReport report;

    @BeforeEach
    void newReport() {
        report =
                new FailoverReport(
                        folder,
                        new ClusterUnderFault.Timing(Duration.ZERO, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void allRunsAreWritten() throws IOException {
        add(Fault.KILL, OWN, 1.25, 0.88, 1.0);
        report.add(Fault.KILL, ETCD, new Outage(3.5, 1));
        report.add(Fault.KILL, ETCD, new Outage(4.5, 2));
        report.write();
        assertThat(Files.readString(folder.resolve("results.md")))
                .contains("| kill -9 | raft-lock | 3 | 0.88 | 1.00 | 1.25 | 1.25 | 1.00 | 0 |")
                .contains("| kill -9 | jetcd on etcd | 2 | 3.50 | 4.00 | 4.50 | 4.50 | 0.25 | 3 |")
                .doesNotContain("Missing");
        assertThat(Files.readAllLines(folder.resolve("rows.csv")))
                .contains("KILL,RAFT_LOCK,0.880")
                .hasSize(6);
        assertThat(Files.readString(folder.resolve("outages.svg")))
                .contains(">kill -9</text>")
                .doesNotContain("SIGTERM");
    }

    @Test
    void ratiosAreOfThisBuildWithTheSameFault() {
        add(Fault.KILL, RELEASE, 1.0);
        add(Fault.KILL, OWN, 0.2);
        add(Fault.STOP, RELEASE, 0.1);
        assertThat(report.text())
                .contains(
                        "| kill -9 | raft-lock at abc123 | 1 | 1.00 | 1.00 | 1.00 | 1.00 | 0.20 | 0 |")
                .contains(
                        "| SIGTERM | raft-lock at abc123 | 1 | 0.10 | 0.10 | 0.10 | 0.10 | - | 0 |");
    }

    @Test
    void nineOfTenLeavesOutTheWorstTenth() {
        add(Fault.KILL, OWN, IntStream.rangeClosed(1, 30).asDoubleStream().toArray());
        assertThat(report.text()).contains("| 30 | 1.00 | 15.50 | 27.00 | 30.00 |");
    }

    @Test
    void versionsComeFromTheJars() {
        report.add(
                Setup.ofBuild(
                        "old",
                        Path.of("a-1/raft-lock-server-0.1.0.jar"),
                        Path.of("raft-lock-client-0.2.0-SNAPSHOT.jar")));
        assertThat(report.text())
                .contains(
                        "| old | raft-lock-server 0.1.0 | defaults | raft-lock-client 0.2.0-SNAPSHOT | defaults |");
    }

    @Test
    void aRunWithoutAFigureIsNamed() throws IOException {
        report.miss("etcd, run 2: no leader");
        report.write();
        assertThat(report.isComplete()).isFalse();
        assertThat(report.text()).endsWith("### Missing\n\n- etcd, run 2: no leader\n");
        assertThat(folder.resolve("outages.svg")).exists();
    }

    private void add(Fault fault, Contender contender, double... seconds) {
        for (double each : seconds) {
            report.add(fault, contender, new Outage(each, 0));
        }
    }
}
