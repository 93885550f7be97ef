package io.raftlock.server.net;

import static io.raftlock.protocol.Quota.Resource.CONNECTIONS;
import static io.raftlock.protocol.Quota.Resource.LOCKS;
import static io.raftlock.protocol.Quota.Resource.REQUESTS;
import static io.raftlock.protocol.Quota.Resource.SESSIONS;
import static io.raftlock.protocol.Quota.Scope.CLIENT;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.session.NodeClock;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** What clients of both versions hear of cached locks, forced releases, quotas and lists. */
class RecallsAndQuotasTest {
    private static final LockName X = new LockName("x");
    private static final LockRequest PLAIN = new LockRequest(X, 1, 0, "");
    private static final LockRequest CACHED = PLAIN.withCaching(true, List.of());

    private final FakeLog log = new FakeLog();
    private final NodeClock clock = new NodeClock(System::nanoTime);
    private final FrontEnd frontEnd =
            new FrontEnd(
                    new FakeFacts(),
                    (request, answer) -> {},
                    log,
                    clock,
                    new ConnectedSessions(clock),
                    (session, reply) -> reply.alive(),
                    Long.MAX_VALUE);
    private long numbers;

    private record Party(TestClient line, SessionId session, SessionSecret secret) {
        Response.KeptAlive keepAlive() {
            return (Response.KeptAlive) line.ask(new Request.KeepAlive(session, List.of()));
        }
    }

    @BeforeEach
    void listen() {
        log.onApplied(applied -> applied.notices().forEach(frontEnd::tell));
        log.apply(new Command.RaiseFormat(Snapshot.RECALLS_FORMAT));
    }

    private TestClient connect(int version) {
        TestClient line = new TestClient(frontEnd);
        line.ask(new Request.Hello(1, version));
        return line;
    }

    private Request.OpenSession opening() {
        return new Request.OpenSession(
                new SessionSecret(1, ++numbers),
                10_000,
                new ClientMetadata("c", "h".repeat(1_024), 0));
    }

    private Party open(int version) {
        TestClient line = connect(version);
        Request.OpenSession opening = opening();
        return new Party(
                line, ((Response.SessionOpened) line.ask(opening)).session(), opening.secret());
    }

    private Request attempt(Party party, LockRequest lock) {
        return new Request.Acquire(party.session(), ++numbers, 0, false, lock);
    }

    private Response.Grant take(Party party, LockRequest lock) {
        return ((Response.Granted) party.line().ask(attempt(party, lock))).grant();
    }

    /** Returns the connection of a try that has no answer yet. */
    private TestClient deferredTry() {
        Party other = open(1);
        other.line().send(0, 99, attempt(other, PLAIN));
        assertThat(other.line().push()).isNull();
        return other.line();
    }

    private static Response answerAfter(TestClient line, long millis) {
        line.advance(Duration.ofMillis(millis));
        return line.push();
    }

    private static ErrorCode code(Response response) {
        return ((Response.Refused) response).code();
    }

    private void limit(Quota.Resource resource, int most) {
        log.apply(new Command.SetQuota(new Quota(CLIENT, "c", resource, most)));
        frontEnd.flush();
    }

    @Test
    void aTryGetsACachedLockThatIsGivenBack() {
        Party holder = open(2);
        Response.Grant grant = take(holder, CACHED);
        TestClient other = deferredTry();
        assertThat(holder.line().push())
                .isEqualTo(new Response.Recall(grant.number(), grant.token(), 0, ""));
        holder.line().ask(new Request.Release(holder.session(), ++numbers, 0, X, 1, grant.token()));
        assertThat(((Response.Granted) answerAfter(other, 0)).grant().token())
                .isGreaterThanOrEqualTo(grant.firstSpare() + grant.spareTokens());
    }

    @Test
    void aTryIsRefusedAsSoonAsTheLockIsKnownToBeInUse() {
        Party holder = open(2);
        take(holder, CACHED);
        TestClient other = deferredTry();
        holder.line().ask(new Request.InUse(holder.session(), X));
        assertThat(code(answerAfter(other, 0))).isEqualTo(ErrorCode.NOT_AVAILABLE);
    }

    @Test
    void aSilentClientCostsATryOneSecondAndItsKeepAlivesRepeatTheRecall() {
        Party holder = open(2);
        take(holder, CACHED);
        TestClient other = deferredTry();
        assertThat(answerAfter(other, 999)).isNull();
        other.advance(Duration.ofMillis(1));
        assertThat(code(answerAfter(other, 0))).isEqualTo(ErrorCode.NOT_AVAILABLE);
        assertThat(holder.keepAlive().recalled()).hasSize(1);
    }

    @Test
    void aRepeatedTryDoesNotRecallItsOwnGrant() {
        Party holder = open(2);
        Request attempt = attempt(holder, CACHED);
        assertThat(holder.line().ask(attempt)).isEqualTo(holder.line().ask(attempt));
        assertThat(holder.line().push()).isNull();
    }

    @Test
    void onlyVersionTwoIsToldThatALockIsCached() {
        take(open(2), CACHED);
        assertThat(((Response.LockHeld) connect(2).ask(new Request.Describe(X))).isCached())
                .isTrue();
        assertThat(((Response.LockHeld) connect(1).ask(new Request.Describe(X))).isCached())
                .isFalse();
    }

    @Test
    void keepAlivesRepeatAForcedRelease() {
        Party holder = open(2);
        Response.Grant grant = take(holder, PLAIN);
        log.apply(new Command.ForceRelease(X, 0, 300, "hung"));
        assertThat(holder.line().push())
                .isEqualTo(new Response.Recall(grant.number(), grant.token(), 300, "hung"));
        assertThat(holder.keepAlive().recalled()).hasSize(1);
        log.pass(1_000);
        assertThat(holder.keepAlive().gone()).containsExactly(grant.number());
    }

    @Test
    void versionOneHearsOfAForcedReleaseInItsOwnWords() {
        Party holder = open(1);
        Response.Grant grant = take(holder, PLAIN);
        log.apply(new Command.ForceRelease(X, 0, 300, "hung"));
        assertThat(holder.keepAlive().recalled()).isEmpty();
        log.pass(1_000);
        Response ended =
                new Response.HoldEnded(grant.number(), grant.token(), EndReason.MAX_HOLD_REACHED);
        assertThat(holder.line().push()).isEqualTo(ended);
        holder.keepAlive();
        assertThat(holder.line().push()).isEqualTo(ended);
    }

    @Test
    void versionOneHearsOfQuotasInItsOwnWords() {
        Party old = open(1);
        limit(LOCKS, 0);
        limit(SESSIONS, 1);
        assertThat(code(old.line().ask(attempt(old, PLAIN)))).isEqualTo(ErrorCode.QUEUE_FULL);
        assertThat(code(connect(1).ask(opening()))).isEqualTo(ErrorCode.TOO_MANY_SESSIONS);
    }

    @Test
    void atTheQuotaOfConnectionsASessionCanStillReconnect() {
        Party first = open(2);
        limit(CONNECTIONS, 1);
        assertThat(code(connect(2).ask(opening()))).isEqualTo(ErrorCode.LIMIT_REACHED);
        TestClient again = connect(2);
        assertThat(again.ask(new Request.Attach(first.session(), first.secret())))
                .isInstanceOf(Response.Attached.class);
        assertThat(first.line().isOpen()).isFalse();
        again.close();
        assertThat(connect(2).ask(opening())).isInstanceOf(Response.SessionOpened.class);
    }

    @Test
    void anAcquireCountsUntilItIsAnswered() {
        Party party = open(2);
        limit(REQUESTS, 1);
        log.delay();
        party.line().send(0, 99, attempt(party, PLAIN));
        assertThat(code(party.line().ask(attempt(party, PLAIN)))).isEqualTo(ErrorCode.BUSY);
        log.applyDelayed();
        assertThat(party.line().push()).isInstanceOf(Response.Granted.class);
        assertThat(code(party.line().ask(attempt(party, PLAIN)))).isEqualTo(ErrorCode.ALREADY_HELD);
    }

    @Test
    void aPageFitsIntoAFrameAndItsCursorEndsWithTheTerm() {
        Party party = open(2);
        for (int at = 0; at < 40; at++) {
            take(party, new LockRequest(new LockName("n" + at), 1, 0, "m".repeat(1_024)));
        }
        Response.Locks first =
                (Response.Locks) party.line().ask(new Request.ListLocks("", "", "", 99));
        Request next = new Request.ListLocks("", "", first.cursor(), 99);
        Response.Locks second = (Response.Locks) party.line().ask(next);
        assertThat(first.locks().size() + second.locks().size()).isEqualTo(40);
        assertThat(second.cursor()).isEmpty();
        log.setLeadership(new Leadership("LEADER", 3, true, "n1"));
        assertThat(code(party.line().ask(next))).isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void aNameThatIsOnlyCachedCanBecomeAnotherKindOfLock() {
        Party holder = open(2);
        Response.Grant grant = take(holder, CACHED);
        Party reader = open(2);
        reader.line()
                .send(
                        0,
                        99,
                        new Request.Acquire(
                                reader.session(),
                                1,
                                0,
                                true,
                                new LockRequest(X, 1, 0, "", LockMode.READ)));
        holder.line().ask(new Request.Release(holder.session(), ++numbers, 0, X, 1, grant.token()));
        assertThat(answerAfter(reader.line(), 0)).isInstanceOf(Response.Granted.class);
    }
}
