package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Locks that an operator frees. */
class ForcedReleaseTest extends CachingClient {
    private static final Duration GRACE = Duration.ofSeconds(2);

    @RegisterExtension final CaughtLog log = new CaughtLog("hold.Hold", Level.WARN);

    private LockGrant plainGrant() {
        return soon(lock.acquireAsync(UNCACHED));
    }

    private void force() {
        server.forceRelease("k", GRACE, "job hangs");
        loop.advance(ROUND_TRIP.multipliedBy(2));
    }

    private static void assertForced(LockGrant grant) {
        assertThat(grant.isHeld()).isFalse();
        assertThat(grant.lost()).isCompletedWithValue(LossReason.FORCED);
    }

    @Test
    void theHolderIsToldOnceAndLosesTheLockAfterTheGrace() {
        LockGrant grant = plainGrant();
        force();
        assertThat(grant.releaseRequested()).isCompletedWithValue("job hangs");
        assertThat(grant.remaining()).isBetween(GRACE.minusMillis(50), GRACE);
        loop.advance(GRACE.dividedBy(2));
        force();
        loop.advance(GRACE.dividedBy(2));
        assertForced(grant);
        assertThat(log.lines()).singleElement().asString().contains("\"k\" (job hangs)");
        loop.advance(GRACE);
        assertThat(cluster.count(Request.Release.class)).isZero();
    }

    @Test
    void aForcedReleaseThatOvertakesTheGrantSurvivesALaterRecall() {
        grant(client.lock("other"));
        cluster.responseWaits = (response, push) -> response instanceof Response.Granted;
        var granted = miss();
        loop.advance(ROUND_TRIP);
        force();
        cluster.push(session(), new Response.Recall(lastAcquire().number(), 0, 0, ""));
        loop.advance(ROUND_TRIP);
        cluster.letResponsesGo();
        assertThat(soon(granted).remaining()).isLessThan(GRACE);
    }

    @Test
    void aHolderThatFinishesInTimeLosesNothing() {
        LockGrant grant = plainGrant();
        force();
        soon(grant.releaseAsync());
        loop.advance(GRACE);
        assertThat(grant.lost()).isNotDone();
    }

    @Test
    void aPushThatWasLongOnItsWayIsCorrected() {
        LockGrant grant = plainGrant();
        cluster.responseWaits = (response, push) -> push;
        server.forceRelease("k", Duration.ofMillis(900), "");
        loop.advance(Duration.ofMillis(800));
        cluster.letResponsesGo();
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(grant.remaining()).isPositive().isLessThan(Duration.ofMillis(100));
    }

    @Test
    void noExtensionOutlastsTheGrace() throws Exception {
        LockGrant grant = plainGrant();
        force();
        thread.run(() -> grant.extend(TTL));
        loop.advance(GRACE);
        assertForced(grant);
    }

    @Test
    void anExtensionThatTheClusterHasCappedIsNotTrustedThoughTheRecallWasLost() throws Exception {
        LockGrant grant = plainGrant();
        cluster.responseArrives = (response, push) -> !push;
        force();
        thread.run(() -> grant.extend(Duration.ofHours(1)));
        assertThat(grant.remaining()).isLessThan(GRACE.plus(TIME_TO_STOP));
        loop.advance(grant.remaining());
        assertThat(grant.isHeld()).isFalse();
        assertThat(isWithClient()).as("the client stops first").isTrue();
    }

    @Test
    void aHoldThatMayNoLongerBeDetachedIsReleased() throws Exception {
        LockGrant grant = soon(lock.acquireAsync());
        force();

        thread.run(
                () ->
                        assertThatThrownBy(() -> grant.detach(TTL))
                                .isInstanceOf(LockLostException.class));
        loop.advance(ROUND_TRIP);
        assertThat(cluster.count(Request.Release.class)).isOne();
    }

    @Test
    void anEarlierMaxHoldStays() {
        LockGrant grant = soon(lock.acquireAsync(UNCACHED.maxHold(GRACE.dividedBy(2))));
        force();
        loop.advance(GRACE.dividedBy(2));
        assertThat(grant.lost()).isCompletedWithValue(LossReason.MAX_HOLD_REACHED);
    }

    @Test
    void aHolderThatMustStopAtOnceConfirmsItAfterTheTimeToStop() {
        server.apply(new Command.RaiseFormat(Snapshot.SAFE_DEFAULTS_FORMAT));
        LockGrant grant = plainGrant();
        server.forceRelease("k", Duration.ofMillis(Request.ForceRelease.UNTIL_HEARD), "");
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertForced(grant);
        assertThat(cluster.count(Request.Release.class)).isZero();
        loop.advance(TIME_TO_STOP.plus(ROUND_TRIP));
        assertFree("long before the TTL ends");
    }

    @Test
    void theEndIsPushed() {
        LockGrant grant = plainGrant();
        cluster.responseArrives = (response, push) -> !(response instanceof Response.Recall);
        server.forceRelease("k", Duration.ZERO, "");
        loop.advance(TIME_TO_STOP.plus(TICK.multipliedBy(2)));
        assertForced(grant);
    }

    @Test
    void aMissedEndComesWithTheNextKeepAlive() {
        LockGrant grant = plainGrant();
        forceReleaseUnnoticed();
        loop.advance(PERIOD.plus(ROUND_TRIP));
        assertForced(grant);
    }

    @Test
    void anUnusedCachedLockNeedsNoGrace() {
        cache();
        force();
        assertFree("at once");
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void aCachedLockInUseGoesBackWhenItsHolderHadTimeToStop() {
        cache();
        LockGrant use = take();
        force();
        loop.advance(GRACE.plusMillis(400));
        assertForced(use);
        assertThat(isWithClient()).isTrue();
        loop.advance(Duration.ofMillis(100));
        assertFree("after half a second");
        assertThat(registry.get("raftlock.client.losses").tag("reason", "forced").counter().count())
                .isOne();
    }

    @Test
    void aClientHearsOfMoreForcedReleasesThanTheClusterRemembers() {
        List<LockGrant> grants =
                IntStream.range(0, 200).mapToObj(at -> grant(client.lock("many/" + at))).toList();
        cluster.responseArrives = (response, push) -> false;
        grants.forEach(each -> server.forceRelease(each.lockName(), Duration.ZERO, ""));
        loop.advance(TIME_TO_STOP.plus(TICK.multipliedBy(2)));
        cluster.cutConnections();
        cluster.responseArrives = (response, push) -> true;
        loop.advance(Duration.ofSeconds(1));
        assertThat(grants)
                .allSatisfy(
                        each -> assertThat(each.lost()).isCompletedWithValue(LossReason.FORCED));
    }
}
