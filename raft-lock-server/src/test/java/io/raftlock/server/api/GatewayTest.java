package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.ScriptedLeader;
import io.raftlock.server.wire.HttpNumbers;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** How HTTP requests reach the leader, with a scripted leader and a virtual clock. */
class GatewayTest {
    private static final SessionKey SESSION =
            new SessionKey(new SessionId(1), new SessionSecret(1, 2), 30_000);
    private static final HttpCaller ANYONE = new HttpCaller("127.0.0.1", "", null, "");
    private static final HttpCaller USER =
            new HttpCaller("127.0.0.1", "", new Login("billing", "secret"), "");
    private static final Request QUERY = new Request.DescribeCaller("");
    private static final Response ALIVE =
            new Response.KeptAlive(0, List.of(), List.of(), List.of());
    private static final Response DENIED = new Response.Refused(ErrorCode.DENIED, "no");

    private final List<Request> received = new ArrayList<>();
    private Function<Request, Response> script = request -> null;
    private Response attachResponse = new Response.Attached(SESSION.id());
    private boolean knowsUser = true;
    private final ScriptedLeader leader =
            new ScriptedLeader(
                    request -> {
                        received.add(request);
                        return Optional.ofNullable(
                                request instanceof Request.Attach
                                        ? attachResponse
                                        : script.apply(request));
                    });
    private final Gateway gateway = new Gateway(leader, caller -> knowsUser, 4);

    private String codeOf(CompletableFuture<?> result) {
        leader.advance(6_000);
        assertThat(result).isCompletedExceptionally();
        return result.handle((value, failure) -> ApiError.of(failure).code()).join();
    }

    @Test
    void aWaitThatTimesOutReturnsAGrantWhosePushWasLost() {
        RequestNumber number = new RequestNumber(HttpNumbers.LOWEST);
        List<Long> cancelled = new ArrayList<>();
        script =
                request ->
                        switch (request.kind()) {
                            case ACQUIRE -> new Response.Queued(1);
                            case CANCEL_ACQUIRE -> {
                                cancelled.add(((Request.CancelAcquire) request).acquireNumber());
                                yield new Response.Cancelled();
                            }
                            default ->
                                    new Response.KeptAlive(
                                            0,
                                            List.of(new Response.Grant(number.value(), 77, 0)),
                                            cancelled,
                                            List.of());
                        };
        CompletableFuture<ObjectNode> grant =
                new Acquisition(
                                gateway,
                                new Call(ANYONE, null, new CompletableFuture<>()),
                                SESSION,
                                number,
                                new LockRequest(new LockName("any"), number.value(), 0, ""),
                                false)
                        .run(1);
        leader.advance(100);

        assertThat(grant.getNow(null).get("token").asText()).isEqualTo("77");
    }

    @Test
    void aPendingRequestLeavesASilentLeaderAsSoonAsTheNodeHasLostIt() {
        CompletableFuture<Response> answer = gateway.ask(ANYONE, QUERY);
        leader.advance(500);
        assertThat(answer).isNotDone();

        script = request -> new Response.Done();
        leader.push(new Response.NotLeader(""));
        leader.advance(10);

        assertThat(answer).isCompleted();
    }

    @Test
    void onlyARequestThatChangesSomethingHasAnUnknownOutcomeAtASilentLeader() {
        assertThat(codeOf(gateway.ask(ANYONE, QUERY))).isEqualTo("NO_LEADER");
        assertThat(
                        codeOf(
                                gateway.ask(
                                        ANYONE,
                                        new Request.CloseSession(SESSION.id(), SESSION.secret()))))
                .isEqualTo("OUTCOME_UNKNOWN");
    }

    @Test
    void aQueryThatWaitsTooLongBehindAnsweredOnesIsRefusedAsBusy() {
        CompletableFuture<Response> earlier = gateway.ask(ANYONE, QUERY);
        CompletableFuture<Response> later = gateway.ask(ANYONE, QUERY);
        script = request -> received.size() == 1 ? new Response.Done() : null;

        assertThat(codeOf(later)).isEqualTo("BUSY");
        assertThat(earlier).isCompletedWithValue(new Response.Done());
    }

    @Test
    void aKeepAlivePassesTheWorkOfItsSession() {
        script = request -> request instanceof Request.KeepAlive ? ALIVE : null;
        for (long number = 1; number <= 1_000; number++) {
            LockRequest lock = new LockRequest(new LockName("any"), number, 0, "m".repeat(1_000));
            CompletableFuture<Response> _ =
                    gateway.ask(
                            ANYONE,
                            SESSION,
                            new Request.Acquire(SESSION.id(), number, 0, true, lock));
        }
        leader.advance(100);
        CompletableFuture<?> keptAlive = gateway.keepAlive(ANYONE, SESSION, List.of());
        leader.advance(2);

        assertThat(keptAlive).isCompleted();
        assertThat(received).hasSizeBetween(30, 35);
    }

    @Test
    void aDenialIsForbiddenForAUserAndUnauthenticatedForAnybodyElse() {
        script = request -> DENIED;

        assertThat(codeOf(gateway.ask(USER, QUERY))).isEqualTo("DENIED");
        assertThat(codeOf(gateway.ask(ANYONE, QUERY))).isEqualTo("UNAUTHENTICATED");
        knowsUser = false;
        assertThat(codeOf(gateway.ask(USER, QUERY))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void wrongCredentialsDoNotUseASessionThroughAFollower() {
        knowsUser = false;
        script = request -> request.equals(QUERY) ? DENIED : ALIVE;

        assertThat(codeOf(gateway.keepAlive(USER, SESSION, List.of())))
                .isEqualTo("UNAUTHENTICATED");
        assertThat(received).containsExactly(QUERY);
    }

    @Test
    void aUserWhomOnlyTheLeaderKnowsYetIsServed() {
        knowsUser = false;
        script = request -> ALIVE;
        CompletableFuture<?> keptAlive = gateway.keepAlive(USER, SESSION, List.of());
        leader.advance(100);

        assertThat(keptAlive).isCompleted();
    }

    @Test
    void anExpiredSessionCanStillBeClosed() {
        attachResponse = new Response.Refused(ErrorCode.SESSION_EXPIRED, "");
        script = request -> new Response.SessionClosed();
        CompletableFuture<?> keptAlive = gateway.keepAlive(ANYONE, SESSION, List.of());
        CompletableFuture<?> closed =
                gateway.ask(ANYONE, new Request.CloseSession(SESSION.id(), SESSION.secret()));

        assertThat(codeOf(keptAlive)).isEqualTo("SESSION_EXPIRED");
        assertThat(closed).isCompleted();
    }
}
