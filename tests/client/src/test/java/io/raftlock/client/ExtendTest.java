package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;
import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.internal.hold.IssuedTokens;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Holds whose end is moved while they last. */
class ExtendTest extends SimulatedClient {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofSeconds(8);

    @AfterEach
    void stop() {
        close(client);
    }

    private LockGrant grantFor(Duration longest) {
        openSession();
        CompletableFuture<LockGrant> future =
                lock.acquireAsync(AcquireOptions.defaults().maxHold(longest));
        loop.advance(ROUND_TRIP);
        return valueOf(future);
    }

    private FutureTask<Void> extend(LockGrant grant, Duration time) throws InterruptedException {
        return thread.begin(() -> grant.extend(time));
    }

    @Test
    void anExtendedHoldOutlivesItsFirstEndAndNotTheNextOne() throws Exception {
        LockGrant grant = grantFor(SHORT);
        loop.advance(Duration.ofSeconds(1));
        thread.finish(extend(grant, LONG));
        assertThat(grant.remaining()).isBetween(LONG.minusMillis(90), LONG);
        loop.advance(LONG.minusMillis(200));
        assertThat(grant.isHeld()).isTrue();
        List<LossReason> lost = new ArrayList<>();
        grant.lost().thenAccept(lost::add);
        loop.advance(Duration.ofMillis(150));
        assertThat(grant.isHeld()).isFalse();
        assertThat(server.isHeld("k")).as("the client is first").isTrue();
        assertThat(lost).containsExactly(LossReason.MAX_HOLD_REACHED);
        loop.advance(Duration.ofMillis(150));
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void anEndCanBeBroughtForwardOrGivenToAHoldWithoutOne() throws Exception {
        LockGrant grant = grant();
        thread.finish(extend(grant, LONG));
        assertThat(grant.remaining()).isLessThan(LONG);
        thread.finish(extend(grant, SHORT));
        loop.advance(SHORT);
        assertThat(grant.isHeld()).isFalse();
        loop.advance(TICK.plus(ROUND_TRIP));
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void aLostAnswerExtendsOnce() throws Exception {
        LockGrant grant = grantFor(SHORT);
        cluster.responseArrives = (response, push) -> response.kind() != Response.Kind.GRANTED;
        FutureTask<Void> extending = extend(grant, LONG);
        loop.advance(Duration.ofSeconds(1));
        cluster.responseArrives = (response, push) -> true;
        cluster.cutConnections();
        thread.finish(extending);
        assertThat(grant.remaining())
                .as("counted from the first request")
                .isLessThan(LONG.minusSeconds(1));
        assertThat(cluster.received(Request.ExtendHold.class))
                .hasSizeGreaterThan(1)
                .extracting(Request.ExtendHold::number)
                .containsOnly(cluster.received(Request.ExtendHold.class).get(0).number());
    }

    @Test
    void untilItIsAnsweredTheEarlierEndCounts() throws Exception {
        LockGrant grant = grantFor(SHORT);
        cluster.responseWaits = (response, push) -> response.kind() == Response.Kind.GRANTED;
        FutureTask<Void> extending = extend(grant, LONG);
        loop.advance(SHORT);
        assertThat(grant.isHeld()).isFalse();
        cluster.letResponsesGo();
        loop.advance(ROUND_TRIP);
        assertThat(grant.isHeld()).as("what was lost stays lost").isFalse();
        assertLost(extending, LossReason.MAX_HOLD_REACHED);
        loop.advance(ROUND_TRIP);
        assertFree("though the cluster had extended the hold");
    }

    @Test
    void aShorterEndCountsFromTheRequest() throws Exception {
        LockGrant grant = grantFor(LONG);
        cluster.requestArrives = request -> !(request instanceof Request.ExtendHold);
        extend(grant, SHORT);
        loop.advance(ROUND_TRIP);
        assertThat(grant.remaining()).isLessThan(SHORT);
    }

    @Test
    void aHoldThatHasEndedIsNotExtended() throws Exception {
        LockGrant grant = grantFor(SHORT);
        loop.advance(SHORT);
        assertLost(extend(grant, LONG), LossReason.MAX_HOLD_REACHED);
        assertThat(cluster.count(Request.ExtendHold.class)).isZero();
        LockGrant released = grantFor(SHORT);
        released.releaseAsync();
        assertThatThrownBy(() -> thread.finish(extend(released, LONG)))
                .cause()
                .isExactlyInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("released");
    }

    @Test
    void aRefusalBecauseTheHoldHasEndedIsALoss() throws Exception {
        LockGrant grant = grantFor(LONG);
        List<LossReason> lost = new ArrayList<>();
        grant.lost().thenAccept(lost::add);
        forceReleaseUnnoticed();
        FutureTask<Void> extending = extend(grant, LONG);
        loop.advance(ROUND_TRIP);
        assertLost(extending, LossReason.NO_LONGER_HELD);
        assertThat(lost).containsExactly(LossReason.NO_LONGER_HELD);
        assertThat(grant.isHeld()).isFalse();
    }

    @Test
    void aLossIsReportedIfTheAnswerIsHandledBeforeTheOverdueTimer() throws Exception {
        LockGrant grant = grantFor(LONG);
        CompletableFuture<LossReason> stop = new CompletableFuture<>();
        IssuedTokens.find(grant.token()).orElseThrow().work().begin(stop::complete);
        FutureTask<Void> extending = extend(grant, SHORT);
        loop.advance(ROUND_TRIP.multipliedBy(3).dividedBy(4));
        loop.pause(SHORT);
        loop.advance(ROUND_TRIP);
        assertLost(extending, LossReason.MAX_HOLD_REACHED);
        assertThat(stop).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void theEndOfTheSessionEndsTheCall() throws Exception {
        LockGrant grant = grantFor(LONG);
        cluster.killAll();
        FutureTask<Void> extending = extend(grant, LONG);
        loop.advance(TTL);
        assertLost(extending, LossReason.LEASE_RAN_OUT);
    }

    private void assertLost(FutureTask<Void> extending, LossReason reason) {
        assertThatThrownBy(() -> thread.finishNow(extending))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .satisfies(lostBy(reason));
    }

    @Test
    void afterARefusalTheHoldStaysAsItWas() throws Exception {
        LockGrant grant = grant();
        cluster.answers(
                Request.ExtendHold.class,
                new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, "too old"));
        assertIncompatible(extend(grant, SHORT));
        loop.advance(LONG);
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void aHoldThatEndsHereWhileItsExtensionIsRefusedIsReleased() throws Exception {
        LockGrant grant = grantFor(Duration.ofHours(1));
        cluster.putsOff(Request.ExtendHold.class);
        FutureTask<Void> extending = extend(grant, SHORT);
        loop.advance(SHORT);
        Response tooOld = new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, "a node is too old");
        cluster.answersInstead = request -> request instanceof Request.ExtendHold ? tooOld : null;
        loop.advance(SHORT);
        assertThatThrownBy(() -> thread.finishNow(extending))
                .hasCauseInstanceOf(LockLostException.class);
        assertThat(server.isHeld(lock.name())).isFalse();
    }

    private void assertIncompatible(FutureTask<Void> extending) {
        loop.advance(ROUND_TRIP);
        assertThatThrownBy(() -> thread.finishNow(extending))
                .cause()
                .satisfies(refusedWith(RefusalCode.INCOMPATIBLE));
    }

    @Test
    void aThreadExtendsItsHold() throws Exception {
        thread.run(lock::lock);
        assertThat(thread.call(lock::remaining)).isBetween(LONG, TTL);
        thread.run(() -> lock.extend(SHORT));
        assertThat(thread.call(lock::remaining)).isLessThan(SHORT);
        loop.advance(SHORT);
        assertThat(thread.call(lock::remaining)).isZero();
        assertThatThrownBy(() -> thread.run(() -> lock.extend(SHORT)))
                .cause()
                .isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .cause()
                .isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> thread.run(() -> lock.extend(SHORT)))
                .cause()
                .isExactlyInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void theTimeIsChecked() {
        LockGrant grant = grant();
        for (Duration wrong : List.of(Duration.ZERO, Duration.ofDays(4_000))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> grant.extend(wrong))
                    .withMessageStartingWith("the duration of an extension");
        }
    }
}
