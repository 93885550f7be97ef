package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;

/** Take-ups that took effect though their callers got no grant: only a cancel undoes them. */
class CancelledTakeUpTest extends SimulatedClient {
    private final Caller closer = new Caller(loop);
    private DetachedHold detached;
    private FutureTask<Optional<LockGrant>> takeUp;

    @BeforeEach
    void takeUpWithoutAnAnswer() throws Exception {
        LockGrant grant = grant();
        detached = thread.call(() -> grant.detach(Duration.ofHours(1)));
        cluster.responseArrives = (response, push) -> !(response instanceof Response.Granted);
        takeUp = thread.start(() -> client.takeUp(detached));
        loop.advance(ROUND_TRIP);
        assertThat(server.isHeldBy(session(), "k")).isTrue();
    }

    @AfterEach
    void stop() throws InterruptedException {
        closer.close();
    }

    private void timeOutWhileCancelsArePutOff() {
        cluster.putsOff(Request.CancelAcquire.class);
        assertThatThrownBy(() -> thread.finish(takeUp))
                .hasCauseInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void closeWaitsForTheCancelOfATakeUpThatTimedOut() throws Exception {
        timeOutWhileCancelsArePutOff();
        FutureTask<Object> closing = closer.start(Executors.callable(() -> client.close()));
        loop.advance(Duration.ofMillis(200));
        closer.tick();
        loop.advance(ROUND_TRIP);
        assertThat(cluster.count(Request.CloseSession.class)).isZero();
        cluster.answersInstead = request -> null;
        closer.finish(closing);
        assertCancelledBeforeTheClose();
    }

    @Test
    void closeCancelsATakeUpThatIsUnderWay() throws Exception {
        closer.run(client::close);
        assertThatThrownBy(() -> thread.finishNow(takeUp))
                .hasCauseExactlyInstanceOf(IllegalStateException.class);
        assertCancelledBeforeTheClose();
    }

    private void assertCancelledBeforeTheClose() {
        assertThat(cluster.received)
                .filteredOn(request -> !(request instanceof Request.KeepAlive))
                .extracting(request -> request.getClass().getSimpleName())
                .endsWith("CancelAcquire", "CloseSession")
                .doesNotContain("Release");
    }

    @Test
    void aRepeatedTakeUpWaitsForTheCancelOfTheFirst() throws Exception {
        timeOutWhileCancelsArePutOff();
        FutureTask<Optional<LockGrant>> again = thread.start(() -> client.takeUp(detached));
        loop.advance(Duration.ofSeconds(1));
        thread.tick();
        assertThat(again).isNotDone();
        cluster.answersInstead = request -> null;
        cluster.responseArrives = (response, push) -> true;
        assertThat(thread.finish(again)).as("the cancel has restored the reservation").isPresent();
    }
}
