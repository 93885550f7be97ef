package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** A client that gets a lock while the log still has it as a waiter, as after a lost release. */
class EarlyHandOverTest extends SimulatedClient {
    private static final AcquireOptions OWNED = AcquireOptions.defaults().owner("worker");

    private CompletableFuture<LockGrant> waiter;
    private long number;
    private long ticket;

    @BeforeEach
    void queueBehindAStranger() {
        openSession();
        server.strangerLocks("k");
        waiter = lock.acquireAsync(OWNED);
        loop.advance(ROUND_TRIP);
        number = cluster.received(Request.Acquire.class).getLast().number();
        ticket =
                server.node()
                        .log()
                        .read(
                                state ->
                                        state.lock(new LockName("k"))
                                                .orElseThrow()
                                                .waiters()
                                                .get(0)
                                                .ticket());
    }

    private void push(Response response) {
        cluster.push(session(), response);
        loop.advance(ROUND_TRIP);
    }

    private LockGrant grantEarly() {
        push(new Response.GrantedEarly(number, ticket));
        return valueOf(waiter);
    }

    @Test
    void anEarlyHoldCanBeReleasedBeforeTheLogHasGrantedIt() {
        LockGrant grant = grantEarly();
        assertThat(grant.token().value()).isEqualTo(ticket);
        CompletableFuture<?> release = grant.releaseAsync();
        loop.advance(ROUND_TRIP);
        assertThat(release).isCompleted();
        assertThat(server.waiters("k")).isZero();
        assertThat(server.isHeld("k")).as("by the stranger").isTrue();
    }

    @Test
    void anExtensionWaitsForTheCommittedGrantEvenIfItsPushIsLost() throws Exception {
        LockGrant grant = grantEarly();
        FutureTask<Boolean> extension =
                thread.start(
                        () -> {
                            grant.extend(Duration.ofMinutes(1));
                            return true;
                        });
        loop.advance(PERIOD);
        assertThat(cluster.count(Request.ExtendHold.class)).isZero();

        cluster.responseArrives = (response, push) -> !push;
        server.strangerUnlocks("k");
        loop.advance(PERIOD.plus(ROUND_TRIP.multipliedBy(2)));
        assertThat(thread.finishNow(extension)).isTrue();
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void theOwnerTakesAFreeLockAtOnceButQueuesOnlyAfterTheCommittedGrant() {
        server.strangerLocks("inner");
        grantEarly();
        CompletableFuture<LockGrant> nested = client.lock("inner").acquireAsync(OWNED);
        CompletableFuture<LockGrant> free = client.lock("other").acquireAsync(OWNED);
        loop.advance(PERIOD);
        assertThat(free).isCompleted();
        assertThat(server.waiters("inner")).isZero();

        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(server.waiters("inner")).isEqualTo(1);
        server.strangerUnlocks("inner");
        loop.advance(ROUND_TRIP);
        assertThat(nested).isCompleted();
    }

    @Test
    void anEarlyGrantDoesNotRenewTheLease() {
        cluster.responseArrives = (response, push) -> push;
        loop.advance(Duration.ofMillis(900));
        assertThat(grantEarly().remaining()).isLessThan(TTL.minusMillis(900));
    }

    @Test
    void anEarlyGrantIsIgnoredAfterACancel() {
        cluster.requestWaits = Request.CancelAcquire.class::isInstance;
        waiter.cancel(false);
        push(new Response.GrantedEarly(number, ticket));
        assertThat(cluster.count(Request.Release.class))
                .as("only that of the first grant")
                .isEqualTo(1);
        cluster.letRequestsGo();
        loop.advance(ROUND_TRIP);
        assertThat(server.waiters("k")).isZero();
    }

    @Test
    void aRefusedWaitIsCancelled() {
        push(new Response.WaitRefused(number, new Response.Refused(ErrorCode.DENIED, "revoked")));
        assertThat(failureOf(waiter)).isInstanceOf(LockRefusedException.class);
        assertThat(server.waiters("k")).isZero();
    }

    @Test
    void aSessionCatchesUpWhenItsResentReleaseIsAnswered() {
        LockGrant grant = grantEarly();
        cluster.requestWaits = Request.Release.class::isInstance;
        grant.releaseAsync();
        cluster.kill(0);
        cluster.elect(1);
        cluster.received.clear();
        loop.advance(Duration.ofSeconds(1));
        assertThat(cluster.received(Request.KeepAlive.class))
                .isNotEmpty()
                .noneMatch(Request.KeepAlive::isCaughtUp);

        cluster.letRequestsGo();
        loop.advance(ROUND_TRIP);
        assertThat(cluster.received(Request.KeepAlive.class).getLast().isCaughtUp()).isTrue();
    }

    @Test
    void noReleaseGoesToALeaderThatTheSessionKnowsToBeDeposed() {
        LockGrant grant = grantEarly();
        SessionId session = session();
        ScriptedCluster.Node deposed = cluster.nodes.get(0);
        deposed.deposed = true;
        deposed.up = false;
        cluster.elect(1);
        cluster.cutConnections();
        loop.advance(Duration.ofMillis(500));
        assertThat(cluster.nodes.get(1).received).anyMatch(Request.Attach.class::isInstance);

        // A confirmation of its leadership can reach the old leader late.
        cluster.answersInstead =
                request ->
                        request instanceof Request.Attach ? new Response.Attached(session) : null;
        deposed.up = true;
        deposed.received.clear();
        cluster.kill(1);
        cluster.kill(2);
        CompletableFuture<?> release = grant.releaseAsync();
        loop.advance(Duration.ofSeconds(1));
        assertThat(deposed.received)
                .anyMatch(Request.KeepAlive.class::isInstance)
                .noneMatch(Request.Release.class::isInstance);

        cluster.answersInstead = _ -> null;
        cluster.kill(0);
        cluster.restart(1);
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(2));
        assertThat(release).isCompleted();
    }

    @Test
    void aLongWaiterTakesItsEarlyGrant() {
        loop.advance(Duration.ofMinutes(1));
        assertThat(grantEarly().token().value()).isEqualTo(ticket);
    }

    @Test
    void aLongWaiterKeepsItsTicketAsItsToken() {
        loop.advance(Duration.ofMinutes(1));
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(valueOf(waiter).token().value()).isEqualTo(ticket);
        assertThat(cluster.count(Request.RenewTokens.class)).isZero();
    }
}
