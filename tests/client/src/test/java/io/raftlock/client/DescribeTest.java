package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/** What a client can ask about locks that others hold. */
class DescribeTest extends ThreadedClient {

    @Test
    void whoeverAsksIsToldWhoHoldsALockAndNeedsNoSession() throws Exception {
        assertThat(client.describe("k")).isEmpty();
        onLoop(() -> server.strangerLocks("k"));
        onLoop(() -> server.strangerLocks("k"));
        LockInfo held = client.describe("k").orElseThrow();
        assertThat(held.name()).isEqualTo("k");
        assertThat(held.metadata()).isEqualTo("stranger");
        assertThat(held.clientName()).isEqualTo("stranger");
        assertThat(held.waiters()).isEqualTo(1);
        assertThat(client.sessionId()).isEmpty();
        assertThat(onLoop(() -> cluster.count(Request.OpenSession.class))).isZero();
    }

    @Test
    void aTokenIsCurrentUntilTheLockIsReleasedAndStaleForEverAfter() throws Exception {
        LockGrant first = lock.acquire(AcquireOptions.defaults().metadata("nightly job"));
        LockInfo held = client.describe("k").orElseThrow();
        assertThat(held.token()).isEqualTo(first.token());
        assertThat(held.session()).isEqualTo(client.sessionId().orElseThrow());
        assertThat(held.metadata()).isEqualTo("nightly job");
        assertThat(client.validate("k", first.token())).isEqualTo(TokenStatus.CURRENT);
        first.release();
        assertThat(client.validate("k", first.token())).isEqualTo(TokenStatus.STALE);
        LockGrant second = lock.acquire();
        assertThat(client.validate("k", first.token())).isEqualTo(TokenStatus.STALE);
        assertThat(client.validate("k", second.token())).isEqualTo(TokenStatus.CURRENT);
        assertThat(client.validate("k", new FencingToken(second.token().value() + 1)))
                .isEqualTo(TokenStatus.UNKNOWN);
    }

    @Test
    void aQuestionOutlivesTheLeaderThatWasAsked() throws Exception {
        onLoop(() -> server.strangerLocks("k"));
        onLoop(() -> cluster.requestArrives = request -> !(request instanceof Request.Describe));
        FutureTask<Optional<LockInfo>> answer = inThread(() -> client.describe("k"));
        awaitOnLoop(() -> cluster.sent > 1);
        onLoop(
                () -> {
                    cluster.requestArrives = request -> true;
                    cluster.kill(0);
                    cluster.elect(1);
                });
        assertThat(answer.get()).isPresent();
    }

    @Test
    void whoHasNoTimeIsAskedAgain() throws Exception {
        int[] asked = {0};
        onLoop(
                () ->
                        cluster.answersInstead =
                                request ->
                                        request instanceof Request.Describe && ++asked[0] < 3
                                                ? ScriptedCluster.refused(ErrorCode.BUSY)
                                                : null);
        assertThat(client.describe("k")).isEmpty();
        assertThat(asked[0]).isGreaterThanOrEqualTo(3);
    }

    @Test
    void whatTheClusterRefusesIsSaid() throws Exception {
        onLoop(
                () ->
                        cluster.answers(
                                Request.Describe.class,
                                ScriptedCluster.refused(ErrorCode.MALFORMED)));
        assertThatThrownBy(() -> client.describe("k"))
                .isInstanceOf(LockRefusedException.class)
                .hasMessageContaining("says the script");
        assertThatThrownBy(() -> client.describe(""))
                .isInstanceOf(LockRefusedException.class)
                .hasMessageContaining("name");
    }

    @Test
    void whoGetsNoAnswerIsToldSoInTime() throws Exception {
        onLoop(cluster::killAll);
        RaftLockClient hasty =
                builder()
                        .endpoints(cluster.endpoints())
                        .requestTimeout(Duration.ofMillis(200))
                        .build(TestPlatform.of(loop, cluster, 2));
        assertThatThrownBy(() -> hasty.describe("k"))
                .isInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void closingTheClientEndsTheQuestion() throws Exception {
        onLoop(() -> cluster.requestArrives = request -> !(request instanceof Request.Describe));
        FutureTask<Optional<LockInfo>> answer = inThread(() -> client.describe("k"));
        awaitOnLoop(() -> cluster.sent > 1);
        client.close();
        assertThat(failureOf(answer)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> client.describe("k")).isInstanceOf(IllegalStateException.class);
    }
}
