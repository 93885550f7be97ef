package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.cli.Machines.Machine;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** How a cluster begins, and what happens if several have begun under one name. */
class FirstStartTest {
    private Machines machines;
    private Machine n1;
    private Machine n2;
    private Machine n3;

    @BeforeEach
    void configure(@TempDir Path folder) throws IOException {
        machines = new Machines(folder);
        n1 = machines.get(1);
        n2 = machines.get(2);
        n3 = machines.get(3);
        for (Machine node : machines.configured()) {
            list(node, n1, n2, n3);
        }
    }

    @AfterEach
    void stop() {
        machines.close();
        assertThat(machines.crashes).isEmpty();
    }

    /** Gives the node a list of members, and the default for all else. */
    private static void list(Machine node, Machine... members) throws IOException {
        StringBuilder yaml =
                new StringBuilder(
                        "node-id: %s\ndata-dir: %s\nadmin-secret: only for tests\nmembers:\n"
                                .formatted(node.id, node.data));
        for (Machine member : members) {
            yaml.append(
                    "  - {id: %s, raft: '%s', client: '%s'}\n"
                            .formatted(member.id, member.raft, member.client));
        }
        Files.writeString(node.config, yaml);
    }

    private static void beginAlone(Machine... nodes) throws IOException {
        for (Machine node : nodes) {
            list(node, node);
            assertThat(node.run("bootstrap")).isZero();
            node.start();
            awaitHealth(node);
        }
    }

    private static void awaitHealth(Machine node) {
        Await.until(node + " is healthy", Patience.LONG, node::isHealthy);
    }

    private static void awaitYield(Machine node) {
        node.awaitExit();
        assertThat(node.lastWords).contains("two clusters named raft-lock");
    }

    private void restartWithAll(Machine node) throws IOException {
        node.stop();
        list(node, n1, n2, n3);
        node.start();
    }

    private void addToN1(Machine node) {
        CapturedProgram shell = n1.shell();
        int exitCode =
                shell.run("members", "add", node.id, "--raft", node.raft, "--client", node.client);

        assertThat(exitCode).as(shell.err()).isZero();
        assertThat(node.cluster()).isEqualTo(n1.cluster());
    }

    @Test
    void aPermissionIsGoodForOneCluster() {
        assertThat(n1.run("bootstrap")).isZero();
        assertThat(n2.run("bootstrap")).isZero();
        machines.configured().forEach(Machine::start);
        assertThat(n1.run("status", "--wait", "1s")).isEqualTo(1);
        // A first start that gets nowhere can be repeated.
        n1.kill();
        n1.start();

        assertThat(n3.run("bootstrap")).isZero();
        machines.configured().forEach(FirstStartTest::awaitHealth);
        assertThat(machines.configured())
                .allSatisfy(node -> assertThat(node.data.resolve("may-bootstrap")).doesNotExist());
        CapturedProgram shell = n1.shell();
        assertThat(shell.run("bootstrap")).isEqualTo(2);
        assertThat(shell.err()).contains("already has the data of a cluster");

        machines.configured().forEach(Machine::wipe);
        machines.configured().forEach(Machine::start);
        shell = n1.shell();
        assertThat(shell.run("status", "--wait", "2s")).isEqualTo(1);
        assertThat(shell.out()).contains("no node that answers has joined", "raft-lock bootstrap");
        assertThat(machines.configured()).allSatisfy(node -> assertThat(node.cluster()).isEmpty());
    }

    @Test
    void nodesThatBeganAloneStopOnceTheyAreListedTogether() throws IOException {
        beginAlone(n1, n2);
        machines.killAll();
        list(n1, n1, n2, n3);
        list(n2, n1, n2, n3);

        List.of(n1, n2).parallelStream().forEach(Machine::start);
        awaitYield(n1);
        awaitYield(n2);
        n1.start();
        awaitYield(n1);

        // As the runbook resolves it.
        n2.wipe();
        n2.start();
        n1.start();
        awaitHealth(n1);
        addToN1(n2);
    }

    @Test
    void aNodeThatIsStillLookingForItsClusterCanBeAdded() throws IOException {
        CompletableFuture<Boolean> search = new CompletableFuture<>();
        n2.nextSearch = search;
        try {
            n2.start();
            beginAlone(n1);
            Await.until(
                    "the members are stored", Patience.LONG, () -> n1.run("members", "list") == 0);
        } finally {
            search.completeOnTimeout(true, 1, TimeUnit.SECONDS);
        }

        addToN1(n2);
    }

    @Test
    void theLastNodeRemembersThoseThatHaveStopped() throws IOException {
        beginAlone(n1, n2, n3);
        for (Machine node : List.of(n1, n2, n3)) {
            assertThat(node.isHealthy()).isTrue();
            restartWithAll(node);
            awaitYield(node);
        }

        list(n3, n3);
        n3.start();
        awaitHealth(n3);
    }

    @Test
    void aNodeKeepsLookingForThoseThatItHasNotMet() throws IOException {
        beginAlone(n2);
        n2.stop();
        beginAlone(n1);
        restartWithAll(n1);
        awaitHealth(n1);

        // It does not list n1, and so never calls it.
        n2.start();
        awaitYield(n1);
        assertThat(n2.isRunning()).isTrue();
    }

    @Test
    void aClusterWithAMajorityOfTheListGoesOn() throws IOException {
        beginAlone(n3);
        for (Machine node : List.of(n1, n2)) {
            list(node, n1, n2);
            assertThat(node.run("bootstrap")).isZero();
            node.start();
        }
        awaitHealth(n1);
        awaitHealth(n2);

        restartWithAll(n1);
        restartWithAll(n2);
        restartWithAll(n3);
        awaitYield(n3);
        awaitHealth(n1);
        awaitHealth(n2);
    }

    @Test
    void aRecoveredClusterTakesPrecedence() throws IOException {
        beginAlone(n1, n2);
        restartWithAll(n1);
        awaitYield(n1);
        n2.stop();

        assertThat(n1.run("recover", "--yes")).isZero();
        n2.start();
        n1.start();
        n2.awaitExit();
        assertThat(n2.isSuperseded()).isTrue();
        assertThat(n1.isServing()).isTrue();
    }
}
