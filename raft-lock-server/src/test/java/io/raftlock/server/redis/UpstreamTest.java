package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.Patience;
import io.raftlock.server.gateway.Connector;
import io.raftlock.server.gateway.Follower;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The three outcomes of a command, with a scripted leader and a virtual clock. */
class UpstreamTest {
    private static final KeyTransaction WRITE = transaction("DEL job");
    private static final KeyTransaction READ = transaction("EXISTS job");

    /** Always served, so its result shows that all earlier responses have been handled. */
    private static final KeyTransaction PROBE = transaction("EXISTS probe");

    private static final KeyResult RESULT = new KeyResult(1, false, List.of());
    private static final Response DONE = new Response.Transacted(RESULT);
    private static final Response UNKNOWN = new Response.Unknown("the leader has stepped down");
    private static final Response BUSY = new Response.Refused(ErrorCode.BUSY, "too many requests");
    private static final Response EXPIRED = new Response.Refused(ErrorCode.SESSION_EXPIRED, "");
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final EventLoopGroup threads = Sockets.loops(1, "upstream-test");
    private final EventLoop loop = threads.next();
    private final AtomicLong nowNanos = new AtomicLong(-STEP_NANOS);
    private final AtomicLong firstAttempts = new AtomicLong();
    private final AtomicLong lastSession = new AtomicLong();
    private final List<Request.Transact> attempts = new CopyOnWriteArrayList<>();
    private volatile List<Response> responses = List.of();
    private long sendBeforeNanos = Long.MAX_VALUE;
    private ScriptedNode leader;
    private Upstream upstream;

    @BeforeEach
    void start() {
        leader = new ScriptedNode(request -> Optional.of(respond(request)));
        Follower node = new Follower(leader.address());
        upstream =
                new Upstream(
                        new LeaderSession.Context(node, new Connector(loop, node, null), 10_000),
                        new RedisCaller("127.0.0.1", null),
                        nowNanos::get);
        // The tests begin with an open session, and after the pause between two connects.
        awaitResponses();
        nowNanos.set(0);
    }

    @AfterEach
    void stop() {
        Sockets.stop(threads).awaitUninterruptibly();
        leader.close();
    }

    @Test
    void aWriteIsRepeatedUnderItsNumberUntilItsResultIsKnown() {
        assertThat(outcomeOf(WRITE, UNKNOWN, BUSY, DONE)).isCompletedWithValue(RESULT);
        assertThat(attempts)
                .hasSize(3)
                .extracting(Request.Transact::number)
                .containsOnly(attempts.get(0).number());
    }

    @Test
    void aWriteThatMayHaveTakenEffectStaysUnknownThoughItsRetriesAreRefused() {
        assertThatThrownBy(outcomeOf(WRITE, UNKNOWN, BUSY)::join)
                .hasCauseInstanceOf(UnknownOutcome.class);
    }

    @Test
    void aWriteThatWasNeverAcceptedIsRefusedAfterFourSeconds() {
        assertThatThrownBy(outcomeOf(WRITE, BUSY)::join)
                .cause()
                .isInstanceOf(Refusal.class)
                .hasMessage("TRYAGAIN too many requests");
        assertThat(nowNanos).hasValue(TimeUnit.SECONDS.toNanos(4) + STEP_NANOS);
    }

    @Test
    void aRetryThatIsInFlightAtTheDeadlineDoesNotMakeTheOutcomeUnknown() {
        responses = List.of(BUSY);
        CompletableFuture<KeyResult> outcome = onLoop(() -> upstream.transact(WRITE));
        awaitResponses();

        nowNanos.set(Upstream.TIMEOUT_NANOS);
        onLoop(() -> upstream.tick(nowNanos.get()) && upstream.tick(nowNanos.incrementAndGet()));
        awaitResponses();
        onLoop(() -> upstream.tick(nowNanos.get()));

        assertThat(attempts).hasSize(2);
        assertThatThrownBy(() -> outcome.getNow(RESULT))
                .cause()
                .hasMessage("TRYAGAIN too many requests");
    }

    @Test
    void onlyATryThatCannotHaveTakenEffectMaySkipTheLog() {
        KeyTransaction take = transaction("SET job me NX PX 9000");

        assertThat(outcomeOf(take, BUSY, UNKNOWN, BUSY, DONE)).isCompletedWithValue(RESULT);
        assertThat(attempts).hasSize(4);
        assertThat(firstAttempts).hasValue(2);
    }

    @Test
    void aHoldThatIsLostBeforeItBecomesAKeyIsNoRefusalByPolicy() {
        KeyTransaction.Step adopt =
                new KeyTransaction.Step(
                        KeyTransaction.Guard.ALWAYS,
                        new KeyTransaction.Change(
                                0, KeyTransaction.Action.ADOPT, Words.toValue("me"), 9_000));
        KeyTransaction write =
                new KeyTransaction(List.of(new LockName("job")), List.of(), List.of(adopt), false);

        assertThatThrownBy(outcomeOf(write, new Response.Refused(ErrorCode.NOT_HOLDER, ""))::join)
                .cause()
                .hasMessageStartingWith("TRYAGAIN");
    }

    @Test
    void aWriteIsNotRepeatedOnceItsCallerHasStoppedWaiting() {
        sendBeforeNanos = STEP_NANOS;
        assertThatThrownBy(outcomeOf(WRITE, UNKNOWN, DONE)::join)
                .hasCauseInstanceOf(UnknownOutcome.class);
        assertThat(attempts).hasSize(1);
    }

    @Test
    void aReadWithoutAResultIsRefused() {
        assertThatThrownBy(outcomeOf(READ, UNKNOWN)::join)
                .cause()
                .isInstanceOf(Refusal.class)
                .hasMessageStartingWith("TRYAGAIN");
    }

    @Test
    void aWriteThatHadNoEffectMovesToTheNextSession() {
        assertThat(outcomeOf(WRITE, EXPIRED, DONE)).isCompletedWithValue(RESULT);
        assertThat(attempts)
                .extracting(Request.Transact::session)
                .containsExactly(new SessionId(1), new SessionId(2));
    }

    @Test
    void aWriteThatMayHaveTakenEffectIsNotRepeatedInTheNextSession() {
        assertThatThrownBy(outcomeOf(WRITE, UNKNOWN, EXPIRED, DONE)::join)
                .hasCauseInstanceOf(UnknownOutcome.class);
        assertThat(attempts).hasSize(2);
    }

    /** Runs a transaction whose attempts get these responses, and the last one from then on. */
    private CompletableFuture<KeyResult> outcomeOf(KeyTransaction transaction, Response... inTurn) {
        responses = List.of(inTurn);
        CompletableFuture<KeyResult> outcome =
                onLoop(
                        () ->
                                upstream.transact(
                                        transaction, () -> nowNanos.get() < sendBeforeNanos));
        awaitResponses();
        while (!outcome.isDone() && nowNanos.get() < 2 * Upstream.TIMEOUT_NANOS) {
            onLoop(() -> upstream.tick(nowNanos.addAndGet(STEP_NANOS)));
            awaitResponses();
        }
        assertThat(outcome).isDone();
        return outcome;
    }

    private void awaitResponses() {
        CompletableFuture<KeyResult> probe = onLoop(() -> upstream.transact(PROBE));
        Await.until(
                "the probe is served",
                Patience.LONG,
                () -> {
                    onLoop(() -> upstream.tick(nowNanos.get()));
                    return probe.isDone();
                });
    }

    private <T> T onLoop(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    private Response respond(Request request) {
        if (request instanceof Request.Hello) {
            return new Response.Welcome(ProtocolLimits.NEWEST_VERSION, "n2");
        } else if (request instanceof Request.OpenSession open) {
            return new Response.SessionOpened(
                    new SessionId(lastSession.incrementAndGet()), open.ttlMillis());
        } else if (request instanceof Request.Attach attach) {
            return new Response.Attached(attach.session());
        } else if (request instanceof Request.FirstAttempt first) {
            firstAttempts.incrementAndGet();
            return respond(first.request());
        } else if (request instanceof Request.CloseSession) {
            return new Response.SessionClosed();
        } else if (!(request instanceof Request.Transact transact)) {
            return new Response.KeptAlive(0, List.of(), List.of(), List.of());
        } else if (transact.transaction().equals(PROBE)) {
            return DONE;
        } else {
            attempts.add(transact);
            return responses.get(Math.min(attempts.size(), responses.size()) - 1);
        }
    }

    private static KeyTransaction transaction(String command) {
        return Plan.ofCommand(KeyNames.DEFAULT, List.of(command.split(" ", -1))).transaction();
    }
}
