package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A client that has reached a limit of the cluster. */
class LimitReachedTest extends SimulatedClient {
    private static final String SENTENCE = "billing has reached its limit of 3";

    private void refuse(Class<? extends Request> kind) {
        cluster.answers(kind, new Response.Refused(ErrorCode.LIMIT_REACHED, SENTENCE));
    }

    private static void assertLimit(Throwable thrown) {
        assertThat(thrown)
                .hasMessageContaining(SENTENCE)
                .satisfies(refusedWith(RefusalCode.LIMIT_REACHED));
    }

    private void assertAcquireRefusedWithin(Duration time) {
        CompletableFuture<LockGrant> call = client.lock("more").acquireAsync();
        loop.advance(time);
        assertLimit(failureOf(call));
    }

    private void assertCommandRefused() throws InterruptedException {
        assertThatThrownBy(() -> thread.run(client.latch("l", 1)::countDown))
                .cause()
                .satisfies(LimitReachedTest::assertLimit);
    }

    @ParameterizedTest
    @ValueSource(classes = {Request.OpenSession.class, Request.Numbered.class})
    void callsFailAtOnceWithTheClustersSentence(Class<? extends Request> kind)
            throws InterruptedException {
        refuse(kind);
        assertAcquireRefusedWithin(Duration.ofMillis(50));
        assertCommandRefused();
        cluster.answersInstead = request -> null;
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aClientThatIsRefusedASessionDisconnectsUntilItsNextCall() {
        refuse(Request.OpenSession.class);
        assertAcquireRefusedWithin(Duration.ofSeconds(2));
        assertThat(cluster.connections()).isZero();
        cluster.connects.clear();

        loop.advance(Duration.ofMinutes(1));

        assertThat(cluster.connects).isEmpty();
        cluster.answersInstead = request -> null;
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aRefusedClientAlsoDisconnectsAfterAnOutage() {
        refuse(Request.OpenSession.class);
        assertAcquireRefusedWithin(Duration.ofMillis(50));
        cluster.killAll();
        loop.advance(Duration.ofSeconds(5));

        cluster.restart(0);
        cluster.elect(0);
        loop.advance(Duration.ofSeconds(30));

        assertThat(cluster.count(Request.DescribeCaller.class)).isPositive();
        assertThat(cluster.count(Request.Describe.class)).as("requests that need a right").isZero();
        assertThat(cluster.connections()).isZero();
    }

    @Test
    void aRefusedClientThatTriesAgainKeepsItsConnection() {
        refuse(Request.OpenSession.class);
        assertAcquireRefusedWithin(Duration.ofMillis(600));
        ScriptedCluster.Wire toLeader = cluster.nodes.get(0).connections.get(0);
        assertAcquireRefusedWithin(Duration.ofMillis(600));
        assertThat(cluster.nodes.get(0).connections).containsExactly(toLeader);
        cluster.answersInstead = request -> null;
        LockGrant held = grant();

        loop.advance(Duration.ofMinutes(1));

        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void aRefusedClientGetsTimeToReconnectHoweverShortItsTimeout() {
        refuse(Request.OpenSession.class);
        assertAcquireRefusedWithin(Duration.ofSeconds(10));
        cluster.answersInstead = request -> null;

        CompletableFuture<Optional<LockGrant>> call = lock.tryAcquireAsync(Duration.ofMillis(1));
        loop.advance(Duration.ofSeconds(1));

        assertThat(valueOf(call)).isPresent();
    }
}
