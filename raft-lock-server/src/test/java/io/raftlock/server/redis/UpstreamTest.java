package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.gateway.ScriptedLeader;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The three outcomes of a command, with a scripted leader and a virtual clock. */
class UpstreamTest {
    private static final KeyTransaction WRITE = transaction("DEL job");
    private static final KeyTransaction READ = transaction("EXISTS job");

    private static final KeyTransaction RENEWAL = transaction("PEXPIRE held 9000");
    private static final KeyResult RESULT = new KeyResult(1, false, List.of());
    private static final Response DONE = new Response.Transacted(RESULT);
    private static final Response UNKNOWN = new Response.Unknown("the leader has stepped down");
    private static final Response BUSY = new Response.Refused(ErrorCode.BUSY, "too many requests");
    private static final Response EXPIRED = new Response.Refused(ErrorCode.SESSION_EXPIRED, "");
    private final AtomicLong firstAttempts = new AtomicLong();
    private final AtomicLong lastSession = new AtomicLong();
    private final List<Request.Transact> attempts = new ArrayList<>();
    private final ScriptedLeader leader =
            new ScriptedLeader(request -> Optional.ofNullable(respond(request)));
    private final Upstream upstream =
            new Upstreams(null, leader, 10_000, 1).of(new RedisCaller("127.0.0.1", null));
    private List<Response> responses = List.of();
    private BooleanSupplier maySend = () -> true;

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
        assertThat(TimeUnit.NANOSECONDS.toMillis(leader.nanoTime())).isBetween(4_000L, 4_100L);
    }

    @Test
    void aRetryThatIsInFlightAtTheDeadlineDoesNotMakeTheOutcomeUnknown() {
        responses = List.of(BUSY);
        CompletableFuture<KeyResult> outcome = upstream.transact(WRITE);
        leader.advance(3_000);
        int attemptsSoFar = attempts.size();
        for (int millis = 0; millis < 200 && attempts.size() == attemptsSoFar; millis++) {
            leader.advance(1);
        }

        boolean _ = upstream.tick(Upstream.TIMEOUT_NANOS + 1);
        leader.advance(2_000);

        assertThatThrownBy(() -> outcome.getNow(RESULT))
                .cause()
                .hasMessage("TRYAGAIN too many requests");
    }

    @Test
    void aRenewalPassesTheOtherCommandsOfItsHost() {
        responses = Collections.singletonList(null);
        KeyTransaction large = transaction("SET " + "k".repeat(400) + " me NX PX 9000");
        for (int count = 0; count < 2_000; count++) {
            CompletableFuture<KeyResult> _ = upstream.transact(large);
        }
        leader.advance(100);
        CompletableFuture<KeyResult> renewal = upstream.transact(RENEWAL);
        leader.advance(2);

        assertThat(renewal).isCompletedWithValue(RESULT);
        assertThat(attempts).hasSizeBetween(70, 80);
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
        maySend = attempts::isEmpty;
        assertThatThrownBy(outcomeOf(WRITE, UNKNOWN, DONE)::join)
                .hasCauseInstanceOf(UnknownOutcome.class);
        assertThat(attempts).hasSize(1);
    }

    @Test
    void anIdleSessionIsAttachedAgainAfterAFailover() {
        assertThat(outcomeOf(WRITE, DONE)).isCompleted();

        leader.push(new Response.NotLeader(""));
        leader.advance(500);

        assertThat(upstream.isReady()).isTrue();
        assertThat(lastSession).hasValue(1);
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
        CompletableFuture<KeyResult> outcome = upstream.transact(transaction, maySend);
        for (int millis = 0; millis < 8_000 && !outcome.isDone(); millis++) {
            leader.advance(1);
        }
        assertThat(outcome).isDone();
        return outcome;
    }

    private Response respond(Request request) {
        if (request instanceof Request.OpenSession open) {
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
        } else if (transact.transaction().equals(RENEWAL)) {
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
