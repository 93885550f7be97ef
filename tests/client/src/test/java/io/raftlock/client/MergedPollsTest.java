package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The number of keep-alives does not grow with the number of calls. */
class MergedPollsTest extends SimulatedClient {
    /** Too many for their recalls to fit in one answer, so a reconnect pushes them again. */
    private static final List<String> NAMES =
            IntStream.range(0, 200).mapToObj(number -> "k/" + number).toList();

    @BeforeEach
    void open() {
        openSession();
    }

    private List<CompletableFuture<LockGrant>> acquireAll() {
        List<CompletableFuture<LockGrant>> calls =
                NAMES.stream().map(name -> client.lock(name).acquireAsync()).toList();
        loop.advance(ROUND_TRIP);
        cluster.received.clear();
        return calls;
    }

    private void forceRelease(List<String> names) {
        names.forEach(name -> server.forceRelease(name, Duration.ofMinutes(1), ""));
        loop.advance(ROUND_TRIP.multipliedBy(5));
    }

    private long keepAlives() {
        return cluster.count(Request.KeepAlive.class);
    }

    @Test
    void forcedReleasesShareOneKeepAliveInFlightAndOneThatFollows() {
        acquireAll();
        cluster.responseWaits = (response, _) -> response instanceof Response.KeptAlive;
        forceRelease(NAMES);
        assertThat(keepAlives()).isEqualTo(1);

        cluster.letResponsesGo();
        loop.advance(ROUND_TRIP.multipliedBy(5));
        assertThat(keepAlives()).isEqualTo(2);
    }

    @Test
    void aLostAnswerHoldsPollsBackOnlyUntilTheNextPeriod() {
        acquireAll();
        cluster.responseArrives = (response, _) -> !(response instanceof Response.KeptAlive);
        forceRelease(NAMES.subList(0, 2));
        cluster.responseArrives = (_, _) -> true;
        loop.advance(PERIOD);

        cluster.received.clear();
        forceRelease(NAMES.subList(2, 3));
        assertThat(keepAlives()).isEqualTo(1);
    }

    @Test
    void recallsThatAreRepeatedAfterAReconnectCauseNoFlood() {
        acquireAll();
        forceRelease(NAMES);
        cluster.received.clear();
        cluster.cutConnections();
        loop.advance(Duration.ofMillis(500));
        assertThat(keepAlives()).isBetween(2L, 3L);
    }

    @Test
    void longWaitsThatAreGrantedAsTheConnectionBreaksCauseNoFlood() {
        NAMES.forEach(server::strangerLocks);
        List<CompletableFuture<LockGrant>> waits = acquireAll();
        loop.advance(Duration.ofSeconds(2));
        cluster.responseArrives = (_, push) -> push;
        NAMES.forEach(server::strangerUnlocks);
        loop.advance(ROUND_TRIP.multipliedBy(2));

        cluster.responseArrives = (_, _) -> true;
        cluster.received.clear();
        cluster.cutConnections();
        loop.advance(Duration.ofMillis(500));
        assertThat(waits).allSatisfy(wait -> assertThat(wait).isCompleted());
        assertThat(keepAlives()).isBetween(2L, 3L);
    }
}
