package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.cli.Machines.Machine;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.io.HostPort;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The mistakes that would leave two clusters with one name. */
class TwoClustersTest {
    private Machines machines;
    private Machine n1;
    private Machine n2;
    private Machine n3;
    private String backup;

    @BeforeEach
    void bootstrap(@TempDir Path folder) throws IOException {
        machines = new Machines(folder);
        n1 = machines.get(1);
        n2 = machines.get(2);
        n3 = machines.get(3);
        machines.bootstrap();
        backup = folder.resolve("backup").toString();
        assertThat(n1.run("backup", backup)).isZero();
    }

    @AfterEach
    void stop() {
        machines.close();
        assertThat(machines.crashes).isEmpty();
    }

    @Test
    void restoreAndRecoverAreRefusedWhileAMemberRuns() {
        n1.stop();
        n2.stop();
        CapturedProgram shell = n1.shell();
        assertThat(shell.run("recover", "--yes")).isEqualTo(2);
        assertThat(shell.err()).contains("the cluster is still running on n3 at " + n3.raft);
        assertThat(n1.cluster()).isEqualTo(n3.cluster());

        n1.wipe();
        assertThat(n1.run("restore", backup)).isEqualTo(2);
        assertThat(n1.cluster()).isEmpty();

        n3.stop();
        shell = n1.shell();
        assertThat(shell.run("restore", backup)).isZero();
        assertThat(shell.err()).contains("no answer from n2", "no answer from n3");
    }

    @Test
    void restoreIsRefusedWhileAMemberRunsThatOnlyTheBackupNames() throws IOException {
        Await.until(
                "the members are recorded", Patience.LONG, () -> n1.run("members", "list") == 0);
        assertThat(n1.run("backup", backup, "--force")).isZero();
        Machine n4 = machines.get(4);
        Files.write(
                n4.config,
                Files.readAllLines(n4.config).stream()
                        .filter(line -> !line.matches(".*[{]id: n[123],.*"))
                        .toList());
        CapturedProgram shell = n4.shell();
        assertThat(shell.run("restore", backup)).isEqualTo(2);
        assertThat(shell.err()).contains("n2 at " + n2.raft, "--ignore-backup-members");
        assertThat(n4.cluster()).isEmpty();

        assertThat(n4.run("restore", backup, "--ignore-backup-members")).isZero();
        assertThat(n4.cluster()).isNotEmpty();
    }

    @Test
    void restoreByRootLeavesTheDataToTheService() throws IOException {
        assumeTrue(
                System.getProperty("user.name").equals("root"),
                "needs root to change the owner of a directory");
        machines.configured().forEach(Machine::wipe);
        Files.setOwner(
                n1.data.getParent(),
                n1.data
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody"));
        CapturedProgram shell = n1.shell();
        assertThat(shell.run("restore", backup)).isZero();
        try (Stream<Path> files = Files.walk(n1.data)) {
            assertThat(files)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(
                            file -> assertThat(Files.getOwner(file).getName()).isEqualTo("nobody"));
        }
    }

    @Test
    void anAddressThatAcceptsConnectionsCountsAsARunningNode() throws IOException {
        machines.killAll();
        try (ServerSocket paused = new ServerSocket()) {
            paused.bind(HostPort.parse(n2.raft).resolve());
            CapturedProgram shell = n1.shell();
            assertThat(shell.run("recover", "--yes")).isEqualTo(2);
            assertThat(shell.err()).contains("n2 at " + n2.raft + " may still be running");
            assertThat(n1.run("recover", "--yes", "--ignore-unresponsive")).isZero();
        }
    }

    @Test
    void anOldClusterEndsWhenItMeetsItsSuccessorWhichWaitsForItsHolders() throws Exception {
        machines.killAll();
        assertThat(n1.run("recover", "--yes")).isZero();
        // Most of the grace period passes before the old cluster serves again.
        n1.start();
        Thread.sleep(Duration.ofSeconds(7).toMillis());
        n1.kill();
        n2.start();
        n3.start();
        try (RaftLockClient old = client(n2)) {
            LockGrant held = old.lock("job").acquire();
            n2.kill();
            n3.kill();
            // A holder that is cut off would believe in its lock for this long.
            long believedUntilNanos = System.nanoTime() + held.remaining().toNanos();

            n1.start();
            assertThat(token(n1)).isGreaterThan(held.token().value());
            assertThat(System.nanoTime() - believedUntilNanos).isPositive();
        }
        n2.start();
        assertThat(n2.isRunning()).isFalse();
        assertThat(n2.lastWords).contains("\"restore\" or \"recover\" has replaced");
        n1.kill();
        n2.start();
        assertThat(n2.isRunning()).isFalse();
    }

    @Test
    void aRunningClientFollowsARecoveryAndARestoreOnOneNode() throws Exception {
        Await.until(
                "the members are recorded", Patience.LONG, () -> n1.run("members", "list") == 0);
        assertThat(n1.run("backup", backup, "--force")).isZero();
        try (RaftLockClient running =
                RaftLockClient.builder().endpoints(n1.client, n2.client, n3.client).build()) {
            LockGrant first = running.lock("job").acquire();
            machines.killAll();
            assertThat(n1.run("recover", "--yes")).isZero();
            n1.start();
            LockGrant second = running.lock("job").tryAcquire(Patience.LONG).orElseThrow();

            machines.configured().forEach(Machine::wipe);
            assertThat(n2.run("restore", backup)).isZero();
            n2.start();
            LockGrant third = running.lock("job").tryAcquire(Patience.LONG).orElseThrow();

            assertThat(second.token()).isStrictlyBetween(first.token(), third.token());
        }
    }

    @Test
    void commandsStayWithTheirCluster(@TempDir Path folder) throws Exception {
        try (LocalCluster foreign = LocalCluster.in(folder).nodes(1).start();
                RaftLockClient own = client(n1)) {
            LockGrant _ = own.lock("payout").acquire();
            String tie = foreign.endpoints()[0] + "," + n1.client;
            CapturedProgram shell = new CapturedProgram();
            assertThat(shell.run("locks", "--endpoints", tie + "," + n2.client)).isZero();
            assertThat(shell.out()).contains("payout");
            assertThat(shell.run("locks", "--endpoints", tie)).isEqualTo(1);
            assertThat(shell.err()).contains("different clusters");
            assertThat(shell.run("status", "--endpoints", tie)).isEqualTo(5);

            shell =
                    new CapturedProgram()
                            .with(
                                    "RAFT_LOCK_CLUSTER",
                                    n1.cluster().orElseThrow().replace("cluster=", ""));
            assertThat(shell.run("locks", "--endpoints", tie)).isZero();
            assertThat(shell.out()).contains("payout");
            assertThat(shell.run("status", "--endpoints", n1.client, "--cluster", "staging"))
                    .isEqualTo(1);
            assertThat(shell.out()).contains("not to the expected \"staging\"");
            assertThat(shell.run("check", "n1", "--endpoints", n1.client, "--cluster", "staging"))
                    .isEqualTo(1);
            assertThat(shell.err()).contains("not to the expected \"staging\"");
            assertThat(shell.run("status", "--endpoints", n1.client, "--cluster", "")).isEqualTo(2);
        }
    }

    @Test
    void oneForeignNodeIsNotBlamedForAnOutage(@TempDir Path folder) throws Exception {
        try (LocalCluster foreign = LocalCluster.in(folder).nodes(1).start();
                StatusProbe probe = probeOf("staging")) {
            machines.killAll();
            List<Endpoint> endpoints =
                    Stream.of(foreign.endpoints()[0], n1.client)
                            .map(address -> new Endpoint(HostPort.parse(address)))
                            .toList();
            StatusReport report = probe.ask(endpoints);
            String[] reasons = {"not to the expected", n1.client + " (Connection refused"};

            assertThat(new Redundancy(report, report).whyUnsafe(report.answers().get(1)))
                    .get()
                    .asString()
                    .startsWith("there is no leader")
                    .contains(reasons);
            assertThatThrownBy(() -> new MemberSearch(probe, Duration.ZERO).find(endpoints))
                    .hasMessageStartingWith("no node of the right cluster answers")
                    .hasMessageContainingAll(reasons);
        }
    }

    private static StatusProbe probeOf(String cluster) {
        return new StatusProbe(
                new NodeCalls(new NodeCalls.Settings(null, null, false, false, cluster, null)));
    }

    @Test
    void theRemedyForAWrongClusterIsGivenOnce() {
        String endpoints = String.join(",", n1.client, n2.client, n3.client);
        CapturedProgram shell = new CapturedProgram();

        assertThat(shell.run("locks", "--endpoints", endpoints, "--cluster", "staging"))
                .isEqualTo(1);

        assertThat(shell.err())
                .contains(n1.client, n2.client, n3.client, "not to the expected \"staging\"")
                .containsOnlyOnce("check the addresses and --cluster")
                .doesNotContain("correct the endpoints");
    }

    @Test
    void runningOldNodesStopAndTheirAddressesJoinTheSuccessor() {
        machines.killAll();
        assertThat(n1.run("recover", "--yes")).isZero();
        n2.start();
        n3.start();
        n1.start();
        for (Machine old : List.of(n2, n3)) {
            old.awaitExit();
            assertThat(old.isSuperseded()).isTrue();
            old.wipe();
            old.start();
        }
        assertThat(n1.run("check", "n3", "--wait", Patience.SECONDS + "s")).isZero();
    }

    @Test
    void ofARestoreOnEveryMemberTheOneThatStartedLastHasTheHighestTokensAndEndsTheOthers()
            throws Exception {
        machines.configured().forEach(Machine::wipe);
        for (Machine node : machines.configured()) {
            // Ahead of the clock, so that the clock alone cannot lift the tokens.
            long above = (1L << 60) + machines.all.indexOf(node);
            assertThat(node.run("restore", backup, "--above", "" + above)).isZero();
        }
        n3.start();
        long first = token(n3);
        n3.kill();
        n1.start();
        assertThat(token(n1)).isGreaterThan(first);

        for (Machine other : List.of(n2, n3)) {
            other.start();
            other.awaitExit();
            assertThat(other.isSuperseded()).isTrue();
        }
        assertThat(n1.isServing()).isTrue();
    }

    @Test
    void nodesThatMustNotBootstrapWaitForARestore() throws Exception {
        machines.configure(false);
        machines.configured().forEach(Machine::wipe);
        machines.configured().forEach(Machine::start);
        assertThat(n1.run("status", "--wait", "2s")).isEqualTo(1);
        assertThat(n1.cluster()).isEmpty();

        CapturedProgram shell = n2.shell();
        assertThat(shell.run("restore", backup)).isEqualTo(2);
        assertThat(shell.err())
                .contains("node n2 is running and waiting for a cluster: stop it first");

        n2.kill();
        assertThat(n2.run("restore", backup)).isZero();
        n2.start();
        assertThat(n2.run("check", "n1", "--wait", Patience.SECONDS + "s")).isZero();
    }

    @Test
    void emptyNodesJoinAClusterThatLivesOnANodeWhichTheyDoNotKnow() {
        Machine n4 = machines.get(4);
        machines.configured().forEach(Machine::wipe);
        assertThat(n4.run("restore", backup)).isZero();
        n4.start();
        for (Machine node : machines.configured()) {
            node.start();
            Await.until(node + " joins", Patience.LONG, node::isServing);
            assertThat(node.cluster()).isEqualTo(n4.cluster());
        }
    }

    private static long token(Machine at) {
        try (RaftLockClient client = client(at)) {
            return client.lock("job").tryAcquire(Patience.LONG).orElseThrow().token().value();
        }
    }

    private static RaftLockClient client(Machine at) {
        return RaftLockClient.builder().endpoints(at.client).build();
    }
}
