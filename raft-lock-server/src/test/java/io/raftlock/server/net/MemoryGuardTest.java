package io.raftlock.server.net;

import static io.raftlock.server.net.FakeAdministration.ADMIN_SECRET;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** What a leader refuses when its state is at the memory limit, and what still works. */
class MemoryGuardTest {
    private static final long LIMIT = 64 * 1024;
    private static final Response FULL =
            new Response.Refused(ErrorCode.LIMIT_REACHED, RefusalText.MEMORY_FULL);

    private final TestLeader leader = new TestLeader(Formats.NEWEST, LIMIT);
    private final Client client = leader.open();

    private long footprint() {
        return leader.log.read(LockStateMachine::footprintBytes);
    }

    /** Returns the client whose locks fill the state. */
    private Client fill() {
        Client greedy = leader.open();
        Response last =
                IntStream.rangeClosed(1, 1_000)
                        .mapToObj(
                                number -> greedy.acquire(number, "fill/" + number, LockMode.MUTEX))
                        .filter(Response.Refused.class::isInstance)
                        .findFirst()
                        .orElseThrow();
        assertThat(last).isEqualTo(FULL);
        return greedy;
    }

    private void close(Client other) {
        assertThat(other.ask(new Request.CloseSession(other.session(), other.secret())))
                .isEqualTo(new Response.SessionClosed());
    }

    @Test
    void newStateIsRefusedUntilThereIsRoomAgain() {
        Client greedy = fill();

        assertThat(footprint()).isBetween(LIMIT, LIMIT + 2_048);
        assertThat(client.acquire(1, "a", LockMode.MUTEX)).isEqualTo(FULL);
        assertThat(client.countDown(2, "latch")).isEqualTo(FULL);
        assertThat(client.resize(3, "pool", 5)).isEqualTo(FULL);
        assertThat(leader.connect().ask(leader.opening())).isEqualTo(FULL);

        close(greedy);
        assertThat(client.acquire(4, "a", LockMode.MUTEX)).isInstanceOf(Response.Granted.class);
    }

    @Test
    void whatAddsNothingStillWorks() {
        LockName a = new LockName("a");
        long token = ((Response.Granted) client.acquire(1, "a", LockMode.MUTEX)).grant().token();
        client.countDown(2, "latch");
        client.resize(3, "pool", 5);
        fill();
        SessionId session = client.session();

        assertThat(client.acquire(1, "a", LockMode.MUTEX)).isInstanceOf(Response.Granted.class);
        assertThat(client.countDown(4, "latch")).isEqualTo(new Response.Counted(1));
        assertThat(client.resize(5, "pool", 6)).isEqualTo(new Response.Done());
        assertThat(client.ask(new Request.KeepAlive(session, List.of())))
                .isInstanceOf(Response.KeptAlive.class);
        assertThat(
                        client.ask(
                                new Request.OpenSession(
                                        client.secret(),
                                        10_000,
                                        new ClientMetadata("c", "host", 0))))
                .isEqualTo(new Response.SessionOpened(session, 10_000));
        assertThat(leader.connect().ask(new Request.Attach(session, client.secret())))
                .isEqualTo(new Response.Attached(session));
        assertThat(client.ask(new Request.CancelAcquire(session, 6, 0, 99)))
                .isEqualTo(new Response.Cancelled());
        assertThat(footprint()).isGreaterThanOrEqualTo(LIMIT);
        assertThat(client.ask(new Request.Release(session, 7, 0, a, 1, token)))
                .isEqualTo(new Response.Released());
        assertThat(
                        client.ask(
                                new Request.ForceDelete(
                                        ADMIN_SECRET, List.of(new LockName("latch")), "")))
                .isEqualTo(new Response.Deleted(1));
    }

    @Test
    void aDetachedHoldCanBeTakenUpWithoutMetadata() {
        LockName a = new LockName("a");
        SessionId session = client.session();
        long token = ((Response.Granted) client.acquire(1, "a", LockMode.MUTEX)).grant().token();
        client.ask(new Request.DetachHold(session, 2, 0, a, 1, token, 60_000, 7));
        fill();

        assertThat(
                        client.ask(
                                new Request.TakeUp(
                                        session, 3, 0, new LockRequest(a, 3, 0, "more"), token, 7)))
                .isEqualTo(FULL);
        assertThat(
                        client.ask(
                                new Request.TakeUp(
                                        session, 4, 0, new LockRequest(a, 4, 0, ""), token, 7)))
                .isInstanceOf(Response.Granted.class);
    }

    @Test
    void anAttemptThatArrivesAfterTheRefusalTakesNothing() {
        Client greedy = fill();
        assertThat(client.acquire(1, "a", LockMode.MUTEX)).isEqualTo(FULL);
        close(greedy);

        assertThat(client.acquire(1, "a", LockMode.MUTEX)).isEqualTo(FULL);
        assertThat(client.ask(new Request.Describe(new LockName("a"))))
                .isEqualTo(new Response.LockFree());
    }

    @Test
    void aRetryGetsTheGrantOfAnAttemptThatWasInFlight() {
        fill();
        Request.Acquire retry = client.acquiring(1, "a", LockMode.MUTEX);
        leader.log.delay();
        leader.log.apply(
                Command.of(new Request.Acquire(client.session(), 1, 0, true, retry.lock())));
        client.line().send(0, 99, retry);
        leader.log.applyDelayed();

        assertThat(client.line().push()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void commandsInFlightCannotOverfillTheState() {
        leader.log.delay();
        for (int number = 1; number <= 1_000; number++) {
            client.line()
                    .send(0, number, client.acquiring(number, "burst/" + number, LockMode.MUTEX));
        }
        leader.log.applyDelayed();

        assertThat(client.line().refusedBusy()).isBetween(900, 999);
        assertThat(footprint()).isLessThan(LIMIT);
        client.line().send(0, 1_001, client.acquiring(1_000, "burst/1000", LockMode.MUTEX));
        assertThat(
                        leader.log
                                .read(state -> state.oldestHold(new LockName("burst/1000")))
                                .isPresent())
                .isTrue();
    }

    @Test
    void commandsThatWereNotAppendedTakeNoRoom() {
        leader.log.answerWith(new Verdict.NotLeader());
        for (int number = 1; number <= 1_000; number++) {
            assertThat(client.acquire(number, "a", LockMode.MUTEX))
                    .isInstanceOf(Response.NotLeader.class);
        }
        leader.log.answerWith(null);

        assertThat(client.acquire(1, "a", LockMode.MUTEX)).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aFewRedisSessionsCanStillBeOpened() {
        fill();

        assertThat(
                        IntStream.range(0, 3)
                                .mapToObj(
                                        at ->
                                                leader.connect()
                                                        .ask(
                                                                new Request.OpenSession(
                                                                        new SessionSecret(2, at),
                                                                        10_000,
                                                                        new ClientMetadata(
                                                                                KeyLimits
                                                                                        .CLIENT_NAME,
                                                                                "host",
                                                                                0))))
                                .map(Response.SessionOpened.class::isInstance))
                .containsExactly(true, true, false);
    }
}
