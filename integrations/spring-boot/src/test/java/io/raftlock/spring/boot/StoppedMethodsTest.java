package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.embedded.EmbeddedNode;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** What a lost lock and an operator's release do to a locked method and its transaction. */
@Tag("slow")
class StoppedMethodsTest {
    private static final Duration BOUND = Duration.ofSeconds(40);
    private static final String SECRET = "secret-of-this-test";
    private static final Map<DatabaseServer, Wallets> APPS = new EnumMap<>(DatabaseServer.class);

    private static EmbeddedNode node;

    @BeforeAll
    static void startNode() {
        LoopbackPorts ports = new LoopbackPorts();
        node =
                EmbeddedNode.builder()
                        .temporary()
                        .nodeId("n1")
                        .member("n1", "127.0.0.1:" + ports.next(), "127.0.0.1:" + ports.next())
                        .option("admin-secret", SECRET)
                        .start();
    }

    @AfterAll
    static void stop() {
        APPS.values().forEach(app -> app.context.close());
        node.close();
    }

    private static Wallets start(DatabaseServer server, String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        // So that no deadline of the cluster passes a lock on.
        all.add("raft-lock.session-ttl=5m");
        all.add("raft-lock.endpoints=" + node.endpoints()[0]);
        return new Wallets(server, all);
    }

    private static Wallets on(DatabaseServer server) {
        return APPS.computeIfAbsent(server, StoppedMethodsTest::start).reset();
    }

    /** Sends the command from another thread, which no interrupt reaches. */
    private static void releaseByForce() {
        Request release =
                new Request.ForceRelease(
                        SECRET,
                        new LockName("wallets"),
                        0,
                        Request.ForceRelease.UNTIL_HEARD,
                        "hangs");
        ClusterOperator operator = new ClusterOperator(List.of(node.endpoints()), SECRET);
        Wallets.inThread(
                        () ->
                                assertThat(operator.askLeader(release))
                                        .isInstanceOf(Response.Done.class))
                .join();
    }

    private static boolean isInterruptedWithin(Duration time) {
        long start = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()
                && System.nanoTime() - start < time.toNanos()) {
            LockSupport.parkNanos(1_000_000);
        }
        return Thread.currentThread().isInterrupted();
    }

    /** Loses the lock, and returns once another transaction has changed the guarded row. */
    private static Runnable hangsAfterItsLoss(Wallets app) {
        return () -> {
            app.raiseFence();
            app.depositWithJdbc(50);
            Lease.current().expire();
            assertThat(Wallets.inThread(() -> app.depositWithJdbc(7))).succeedsWithin(BOUND);
        };
    }

    @ParameterizedTest
    @EnumSource
    void aLossFreesTheRowsOfAMethodThatHangs(DatabaseServer server) {
        Wallets app = on(server);

        assertThatThrownBy(() -> app.locked.run(hangsAfterItsLoss(app)))
                .isInstanceOf(LockLostException.class);

        assertThat(app.balance()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource
    void aCallerWhoseTransactionWasEndedLearnsOfTheLoss(DatabaseServer server) {
        Wallets app = on(server);

        assertThatThrownBy(() -> app.inTransaction(() -> app.locked.run(hangsAfterItsLoss(app))))
                .isInstanceOf(LockLostException.class);

        assertThat(app.balance()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource
    void aRequestGoesOnWithAnotherConnection(DatabaseServer server) {
        Wallets app = on(server);

        app.inView(
                () -> {
                    assertThat(catchThrowable(() -> app.locked.run(hangsAfterItsLoss(app))))
                            .isInstanceOf(LockLostException.class);
                    assertThat(app.wallet(2)).isNotNull();
                    app.locked.run(
                            () -> {
                                app.raiseFence();
                                app.wallet(1).deposit(1);
                            });
                });

        assertThat(app.balance()).isEqualTo(8);
    }

    @Test
    void anOperatorInterruptsTheMethodWhichCanAskWhy() {
        Wallets app = on(DatabaseServer.POSTGRESQL);
        Runnable body =
                () -> {
                    app.depositWithJdbc(1);
                    releaseByForce();
                    assertThat(isInterruptedWithin(BOUND)).isTrue();
                    assertThat(LockedToken.releaseRequested().toCompletableFuture().join())
                            .isEqualTo("hangs");
                    assertThat(LockedToken.lost().toCompletableFuture().join())
                            .isEqualTo(LossReason.FORCED);
                };

        assertThatThrownBy(() -> app.locked.run(body)).isInstanceOf(LockLostException.class);

        assertThat(Thread.interrupted()).isFalse();
        assertThat(app.balance()).isZero();
    }

    @Test
    void aReleaseDuringTheCommitInterruptsNothing() {
        Wallets app = on(DatabaseServer.POSTGRESQL);
        RaftLockClient client = app.context.getBean(RaftLockClient.class);
        List<Boolean> interrupted = new ArrayList<>();
        Runnable transaction =
                () -> {
                    app.depositWithJdbc(1);
                    CompletableFuture<?> lost = client.lock("wallets").lost().toCompletableFuture();
                    Wallets.afterCommit(
                            () -> {
                                releaseByForce();
                                lost.join();
                                interrupted.add(isInterruptedWithin(Duration.ofMillis(100)));
                            });
                };
        Runnable job =
                () -> {
                    app.inTransaction(transaction);
                    interrupted.add(isInterruptedWithin(BOUND));
                };

        assertThatThrownBy(() -> client.lock("wallets").run(job))
                .isInstanceOf(LockLostException.class);

        assertThat(interrupted).containsExactly(false, true);
        assertThat(app.balance()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aCommitOfTheMethodIsReportedThoughItThenFails(DatabaseServer server) {
        Wallets app = on(server);
        Runnable body =
                () -> {
                    app.raiseFence();
                    app.depositWithJdbc(1);
                    app.jdbc.execute("COMMIT");
                    app.number("SELECT no_such_column FROM wallet");
                };

        assertThatIllegalStateException()
                .isThrownBy(() -> app.locked.run(body))
                .withMessageContaining("may have been committed");

        assertThat(app.balance()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aLossDoesNotHideACommitOfTheMethod(DatabaseServer server) {
        Wallets app = on(server);
        Runnable body =
                () -> {
                    app.raiseFence();
                    app.jdbc.execute("COMMIT");
                    hangsAfterItsLoss(app).run();
                };

        assertThatIllegalStateException()
                .isThrownBy(() -> app.locked.run(body))
                .withMessageContaining("may have been committed");
    }

    @Test
    void aForcedReleaseWaitsForTheFutureOfAMethod() {
        Wallets app = on(DatabaseServer.POSTGRESQL);
        RaftLockClient client = app.context.getBean(RaftLockClient.class);
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<Void> result = app.locked.runUntil(work);

        releaseByForce();

        assertThat(client.lock("wallets").tryAcquire(Duration.ofSeconds(1))).isEmpty();
        work.complete(null);
        client.lock("wallets").acquire().release();
        assertThatThrownBy(result::join).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void onlyAGuardedTransactionHasTheIdleLimitAndKeepsItThroughItsCommit() {
        Wallets app = on(DatabaseServer.MARIADB);
        List<Long> limits = new ArrayList<>();
        Runnable look = () -> limits.add(app.number("SELECT @@wait_timeout"));
        long usual = app.number("SELECT @@wait_timeout");

        app.locked.run(
                () -> {
                    LockedGuards.raiseFenceOrThrow(
                            app.jdbc, Wallets.ROW.endFrozenTransactions(false), 1L);
                    look.run();
                    app.raiseFence();
                    TransactionSynchronizationManager.registerSynchronization(
                            new TransactionSynchronization() {
                                @Override
                                public void beforeCompletion() {
                                    look.run();
                                }
                            });
                    Wallets.afterCommit(look);
                });

        assertThat(limits).containsExactly(usual, 60L, usual);
    }

    @Test
    void noLimitStaysOnAConnectionThatIsReturnedAtTheCommit() {
        Wallets app =
                start(
                        DatabaseServer.MARIADB,
                        Wallets.CONNECTION_HANDLING
                                + "=DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
        try (var context = app.reset().context) {
            // Every call of this thread gets the connection that it has just returned.
            String settings = "SELECT connection_id() * 100000 + @@wait_timeout";
            long usual = app.number(settings);
            Runnable deposit =
                    () -> {
                        app.raiseFence();
                        app.wallet(1).deposit(1);
                    };
            Runnable vetoed =
                    () -> {
                        deposit.run();
                        TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {
                                    @Override
                                    public void beforeCommit(boolean readOnly) {
                                        throw new ArithmeticException();
                                    }
                                });
                    };

            app.locked.run(deposit);
            assertThat(app.number(settings)).isEqualTo(usual);
            app.locked.runForAMinute(deposit);
            assertThat(app.number(settings)).isEqualTo(usual);
            assertThatThrownBy(() -> app.locked.run(vetoed))
                    .isInstanceOf(ArithmeticException.class);
            assertThat(app.number(settings)).isEqualTo(usual);
            assertThat(app.balance()).isEqualTo(2);
        }
    }
}
