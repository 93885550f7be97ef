package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.server.Patience;
import io.raftlock.server.tls.Bystander;
import io.raftlock.server.tls.LocalNodes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Quotas on a real node: who goes beyond one is told so, and a client that works meanwhile notices
 * nothing.
 */
class QuotasCommandTest {
    private static LocalNodes node;
    private static Bystander bystander;

    private CapturedProgram program = new CapturedProgram();

    @BeforeAll
    static void start() throws Exception {
        node = new LocalNodes(1, "optional");
        bystander = new Bystander(node, "bystander", 1);
    }

    @AfterEach
    void nobodyElseHasNoticed() {
        bystander.requireUndisturbed();
    }

    @AfterAll
    static void stop() throws IOException {
        bystander.close();
        node.close();
    }

    private int run(String words) {
        program = new CapturedProgram();
        return program.run(
                Stream.concat(
                                Stream.of(("quotas " + words).split(" ")),
                                Stream.of("--config", node.config(0).toString()))
                        .toArray(String[]::new));
    }

    private String quotas(String words) {
        assertThat(run(words)).as(program.err()).isZero();
        return program.out();
    }

    private static void requireRefused(DistributedLock lock, String resource) {
        assertThatThrownBy(() -> lock.tryAcquire(Patience.LONG))
                .isInstanceOfSatisfying(
                        LockRefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(RefusalCode.LIMIT_REACHED))
                .hasMessageContaining("has reached its quota of %s, which is 1", resource);
    }

    @ParameterizedTest
    @CsvSource({
        "connections, --client, mail",
        "sessions, --client, shop",
        "locks, --client, stock",
        "locks, --prefix, orders"
    })
    void oneTooManyIsRefusedUntilTheQuotaIsRemoved(String resource, String scope, String own) {
        quotas("set %s 1 %s %s".formatted(resource, scope, own));
        try (RaftLockClient first = node.client(own).build();
                RaftLockClient second = node.client(own).build();
                LockGrant held = first.lock(own + "/1").acquire()) {
            requireRefused(second.lock(own + "/2"), resource);
            assertThat(quotas("list")).containsPattern("\"%s\" +%s +1 +1".formatted(own, resource));
            bystander.requireUndisturbed();

            assertThat(quotas("remove %s %s %s".formatted(resource, scope, own)))
                    .startsWith("removed the quota of " + resource);
            second.lock(own + "/2").acquire().release();
            assertThat(held.isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"--client, eager", "--prefix, hot"})
    void aWaiterTooManyIsRefusedAndTheOneBeforeKeepsItsPlace(String scope, String name) {
        quotas("set waiters 1 %s %s".formatted(scope, name));
        try (RaftLockClient client = node.client(name).build()) {
            DistributedLock lock = client.lock(name + "/1");
            LockGrant held = lock.acquire();
            CompletableFuture<LockGrant> waiter = lock.acquireAsync();

            requireRefused(lock, "waiters");

            held.release();
            assertThat(waiter).succeedsWithin(Patience.LONG);
        }
    }

    @Test
    void aRequestTooManyIsToldToComeAgain() throws IOException {
        quotas("set requests 0 --client hasty");
        try (NodeConnection connection = NodeConnection.open(node.endpoints()[0], Patience.LONG)) {
            PlainSession session =
                    PlainSession.open(connection, Duration.ofMinutes(1), "hasty").join();

            Response.Refused refused =
                    (Response.Refused) session.acquire(new LockName("hasty/1")).join();

            assertThat(refused.code()).isEqualTo(ErrorCode.BUSY);
            assertThat(refused.message()).contains("\"hasty\" has reached its quota of requests");
            assertThat(session.keepAlive()).succeedsWithin(Patience.LONG);
        }
    }

    @Test
    void aClientRepeatsWhatWasBeyondItsQuotaOfRequests() {
        quotas("set requests 2 --client batch");
        try (RaftLockClient client = node.client("batch").build()) {
            List<CompletableFuture<LockGrant>> all =
                    IntStream.range(0, 10)
                            .mapToObj(number -> client.lock("batch/" + number).acquireAsync())
                            .toList();

            all.forEach(grant -> assertThat(grant).succeedsWithin(Patience.LONG));
        }
    }

    @Test
    void programsGetJson() throws IOException {
        quotas("set sessions 50 --each-client --json");
        assertThat(program.json().toString().replace('"', '\''))
                .isEqualTo(
                        "{'quotas':[{'scope':'client','name':'','resource':'sessions','used':null,'limit':50}]}");

        quotas("remove sessions --each-client --json");
        assertThat(program.json().get("removed").asBoolean()).isTrue();
        assertThat(quotas("remove sessions --each-client"))
                .contains("there is no quota of sessions for each client");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "set locks 1 | specify what the quota applies to",
                "set locks 1 --client= | specify what the quota applies to",
                "set locks 1 --client a --prefix b | specify what the quota applies to",
                "set locks -1 --client a | found a limit of -1",
                "set memory 1 --client a | expected one of connections, sessions",
                "set sessions 1 --prefix a | a prefix has quotas of locks, waiters, latches and semaphores only"
            })
    void aMistakeIsExplained(String words, String sentence) {
        assertThat(run(words)).isEqualTo(ExitCode.CANNOT_START);
        assertThat(program.err()).contains(sentence);
    }
}
