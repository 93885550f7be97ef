package io.raftlock.server.net;

import static io.raftlock.protocol.Quota.Resource.CONNECTIONS;
import static io.raftlock.protocol.Quota.Resource.REQUESTS;
import static io.raftlock.protocol.Quota.Scope.CLIENT;
import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** What clients hear of cached locks, forced releases, quotas and lists. */
class RecallsAndQuotasTest {
    private static final LockName X = new LockName("x");
    private static final LockRequest PLAIN = new LockRequest(X, 1, 0, "");
    private static final LockRequest CACHED = PLAIN.withCaching(true, List.of());

    private final TestLeader leader = new TestLeader();
    private final FakeLog log = leader.log;
    private long numbers;

    private Request attempt(Client client, LockRequest lock) {
        return new Request.Acquire(client.session(), ++numbers, 0, false, lock);
    }

    private Response.Grant take(Client client, LockRequest lock) {
        return ((Response.Granted) client.ask(attempt(client, lock))).grant();
    }

    /** Returns the connection of a try that has no answer yet. */
    private TestClient deferredTry() {
        Client other = leader.open();
        other.line().send(0, 99, attempt(other, PLAIN));
        assertThat(other.line().push()).isNull();
        return other.line();
    }

    private static Response answerAfter(TestClient line, long millis) {
        line.advance(Duration.ofMillis(millis));
        return line.push();
    }

    private void limit(Quota.Resource resource, int most) {
        log.apply(new Command.SetQuota(new Quota(CLIENT, "c", resource, most)));
        leader.frontEnd.flush();
    }

    @Test
    void aTryGetsACachedLockThatIsGivenBack() {
        Client holder = leader.open();
        Response.Grant grant = take(holder, CACHED);
        TestClient other = deferredTry();
        assertThat(holder.line().push())
                .isEqualTo(new Response.Recall(grant.number(), grant.token(), 0, ""));
        holder.ask(new Request.Release(holder.session(), ++numbers, 0, X, 1, grant.token()));
        assertThat(((Response.Granted) answerAfter(other, 0)).grant().token())
                .isGreaterThanOrEqualTo(grant.firstSpare() + grant.spareTokens());
    }

    @Test
    void aTryIsRefusedAsSoonAsTheLockIsKnownToBeInUse() {
        Client holder = leader.open();
        take(holder, CACHED);
        TestClient other = deferredTry();
        holder.ask(new Request.InUse(holder.session(), X));
        assertThat(code(answerAfter(other, 0))).isEqualTo(ErrorCode.NOT_AVAILABLE);
    }

    @Test
    void aSilentClientCostsATryOneSecondAndItsKeepAlivesRepeatTheRecall() {
        Client holder = leader.open();
        take(holder, CACHED);
        TestClient other = deferredTry();
        assertThat(answerAfter(other, 999)).isNull();
        other.advance(Duration.ofMillis(1));
        assertThat(code(answerAfter(other, 0))).isEqualTo(ErrorCode.NOT_AVAILABLE);
        assertThat(holder.keepAlive().recalled()).hasSize(1);
    }

    @Test
    void aRepeatedTryDoesNotRecallItsOwnGrant() {
        Client holder = leader.open();
        Request attempt = attempt(holder, CACHED);
        assertThat(holder.ask(attempt)).isEqualTo(holder.ask(attempt));
        assertThat(holder.line().push()).isNull();
    }

    @Test
    void aDescriptionSaysThatALockIsCached() {
        take(leader.open(), CACHED);
        assertThat(((Response.LockHeld) leader.connect().ask(new Request.Describe(X))).isCached())
                .isTrue();
    }

    @Test
    void keepAlivesRepeatAForcedRelease() {
        Client holder = leader.open();
        Response.Grant grant = take(holder, PLAIN);
        log.apply(new Command.ForceRelease(X, 0, 300, "hung"));
        assertThat(holder.line().push())
                .isEqualTo(new Response.Recall(grant.number(), grant.token(), 300, "hung"));
        assertThat(holder.keepAlive().recalled()).hasSize(1);
        log.pass(1_000);
        assertThat(holder.keepAlive().gone()).containsExactly(grant.number());
    }

    @Test
    void atTheQuotaOfConnectionsASessionCanStillReconnect() {
        Client first = leader.open();
        limit(CONNECTIONS, 1);
        assertThat(code(leader.connect().ask(leader.opening()))).isEqualTo(ErrorCode.LIMIT_REACHED);
        TestClient again = leader.connect();
        assertThat(again.ask(new Request.Attach(first.session(), first.secret())))
                .isInstanceOf(Response.Attached.class);
        assertThat(first.line().isOpen()).isFalse();
        again.close();
        assertThat(leader.connect().ask(leader.opening()))
                .isInstanceOf(Response.SessionOpened.class);
    }

    @Test
    void anAcquireCountsUntilItIsAnswered() {
        Client client = leader.open();
        limit(REQUESTS, 1);
        log.delay();
        client.line().send(0, 99, attempt(client, PLAIN));
        assertThat(code(client.ask(attempt(client, PLAIN)))).isEqualTo(ErrorCode.BUSY);
        log.applyDelayed();
        assertThat(client.line().push()).isInstanceOf(Response.Granted.class);
        assertThat(code(client.ask(attempt(client, PLAIN)))).isEqualTo(ErrorCode.ALREADY_HELD);
    }

    @Test
    void aPageFitsIntoAFrameAndItsCursorEndsWithTheTerm() {
        leader.host = "h".repeat(1_024);
        Client client = leader.open();
        for (int at = 0; at < 40; at++) {
            take(client, new LockRequest(new LockName("n" + at), 1, 0, "m".repeat(1_024)));
        }
        Response.Locks first = (Response.Locks) client.ask(new Request.ListLocks("", "", "", 99));
        Request next = new Request.ListLocks("", "", first.cursor(), 99);
        Response.Locks second = (Response.Locks) client.ask(next);
        assertThat(first.locks().size() + second.locks().size()).isEqualTo(40);
        assertThat(second.cursor()).isEmpty();
        log.setLeadership(new Leadership("LEADER", 3, true, "n1"));
        assertThat(code(client.ask(next))).isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void aNameThatIsOnlyCachedCanBecomeAnotherKindOfLock() {
        Client holder = leader.open();
        Response.Grant grant = take(holder, CACHED);
        Client reader = leader.open();
        reader.line().send(0, 99, reader.acquiring(1, "x", LockMode.READ));
        holder.ask(new Request.Release(holder.session(), ++numbers, 0, X, 1, grant.token()));
        assertThat(answerAfter(reader.line(), 0)).isInstanceOf(Response.Granted.class);
    }
}
