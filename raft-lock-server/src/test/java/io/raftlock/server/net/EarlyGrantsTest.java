package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.net.TestLeader.Client;
import io.raftlock.server.wire.HttpNumbers;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** What the leader says between the arrival of a release and its commit. */
class EarlyGrantsTest {
    private static final LockName NAME = new LockName("hot");
    private static final LockRequest LOCK = new LockRequest(NAME, 1, 0, "");
    private static final Right RIGHT = new Right(Right.Action.ACQUIRE, "");

    private TestLeader leader = new TestLeader();

    private static Response acquire(Client client) {
        return client.ask(
                new Request.Acquire(client.session(), 1, 0, true, LOCK, ExtraTerms.MARKED));
    }

    private Client holder() {
        Client client = caughtUp(leader.open());
        assertThat(acquire(client)).isInstanceOf(Response.Granted.class);
        return client;
    }

    private Client waiter() {
        return waiter(leader.open());
    }

    private Client waiter(Client client) {
        assertThat(acquire(caughtUp(client))).isInstanceOf(Response.Queued.class);
        return client;
    }

    private static Client caughtUp(Client client) {
        client.ask(new Request.KeepAlive(client.session(), List.of(), true));
        return client;
    }

    private List<Claim> queue() {
        return leader.log.read(state -> state.lock(NAME).orElseThrow().waiters());
    }

    private long heldToken() {
        return leader.log.read(state -> state.oldestHold(NAME).orElseThrow().token());
    }

    private static void release(Client client, long token) {
        client.line().send(0, 99, new Request.Release(client.session(), 2, 0, NAME, 1, token));
    }

    private Response.LockDetails details() {
        return (Response.LockDetails) leader.connect().ask(new Request.DescribeLock(NAME));
    }

    @Test
    void aLockPassesAlongItsQueueWhileNothingIsCommitted() {
        Client first = holder();
        Client second = waiter();
        Client third = waiter();
        List<Claim> waits = queue();
        leader.log.delay();

        release(first, heldToken());
        assertThat(second.line().push())
                .isEqualTo(new Response.GrantedEarly(1, waits.get(0).ticket()));
        assertThat(third.line().push()).isNull();
        release(second, waits.get(0).ticket());
        assertThat(third.line().push())
                .isEqualTo(new Response.GrantedEarly(1, waits.get(1).ticket()));
        assertThat(first.line().push()).as("the answer to a release").isNull();

        leader.log.applyDelayed();
        assertThat(first.line().push()).isEqualTo(new Response.Released());
        assertThat(heldToken()).isEqualTo(waits.get(1).ticket());
    }

    @Test
    void aWaiterThatGuessesItsTicketOnlyLeavesTheQueue() {
        holder();
        Client guesser = waiter();
        Client next = waiter();
        long token = heldToken();

        release(guesser, queue().get(0).ticket());

        assertThat(next.line().push()).isNull();
        assertThat(heldToken()).isEqualTo(token);
        assertThat(queue()).extracting(Claim::session).containsExactly(next.session());
    }

    @Test
    void aHolderOfAnOlderClientHandsOverByCommit() {
        Client old = leader.open();
        old.acquire(1, NAME.value(), LockMode.MUTEX);
        Client next = waiter();
        leader.log.delay();
        release(old, heldToken());
        assertThat(next.line().push()).isNull();
        leader.log.applyDelayed();
        assertThat(next.line().push()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aTicketThatAnOlderClientRenewsDelaysOnlyThoseWhoWaitAlready() {
        Client first = holder();
        Client old = waiter();
        Client behind = waiter();
        release(first, heldToken());
        long ticket = heldToken();

        Response answer = old.ask(new Request.RenewTokens(old.session(), 3, 0, NAME, 1, ticket));
        long renewed = ((Response.Granted) answer).grant().token();
        assertThat(renewed).isEqualTo(heldToken()).isGreaterThan(queue().get(0).ticket());

        Client later = waiter();
        release(old, renewed);
        assertThat(behind.line().push()).isInstanceOf(Response.Granted.class);
        assertThat(heldToken()).isGreaterThan(renewed);

        leader.log.delay();
        release(behind, heldToken());
        assertThat(later.line().push())
                .isEqualTo(new Response.GrantedEarly(1, queue().get(0).ticket()));
    }

    @Test
    void aHeldFormatHasNoTickets() {
        leader = new TestLeader(Snapshot.OLDEST_WRITTEN_FORMAT, Long.MAX_VALUE);
        holder();
        waiter();
        assertThat(queue()).extracting(Claim::extras).containsExactly(ExtraTerms.NONE);
    }

    @Test
    void aWaitThatTheLeaderMayCancelGetsNoTicket() {
        holder();
        Client client = leader.open();
        long number = HttpNumbers.ofAcquire(1, "mutex", NAME);
        client.ask(
                new Request.Acquire(
                        client.session(),
                        number,
                        0,
                        true,
                        new LockRequest(NAME, number, 0, ""),
                        ExtraTerms.MARKED));
        assertThat(queue()).extracting(Claim::extras).containsExactly(ExtraTerms.NONE);
    }

    @Test
    void theHolderOfAPermitGetsNoTicket() {
        holder();
        Client client = leader.open();
        LockRequest permit =
                new LockRequest(new LockName("pool"), 1, 0, "", LockMode.semaphore(1, 2));
        client.ask(new Request.Acquire(client.session(), 5, 0, true, permit));
        waiter(client);
        assertThat(queue()).extracting(Claim::ticket).containsExactly(0L);
    }

    @Test
    void nothingIsGrantedEarlyWhileAnOperatorEndsASession() {
        Client first = holder();
        Client second = waiter();
        TestClient operator = leader.connect();
        leader.log.delay();
        operator.send(
                0,
                50,
                new Request.EndSession(FakeAdministration.ADMIN_SECRET, second.session(), ""));

        release(first, heldToken());
        assertThat(second.line().push()).isNull();
        leader.log.applyDelayed();
        assertThat(second.line().push()).isInstanceOf(Response.SessionEnded.class);
    }

    @Test
    void aRevokedWaitStaysGetsNothingEarlyAndIsRefusedByEachKeepAlive() {
        Login login = new Login("billing", "secret");
        for (UserChange change :
                List.of(
                        new UserChange.Add("anyone", ""),
                        new UserChange.Add("ops", Login.hash("ops")),
                        new UserChange.Add(login.user(), Login.hash(login.secret())),
                        new UserChange.Grant(login.user(), RIGHT))) {
            leader.log.apply(new Command.ChangeUser(change));
        }
        Client first = holder();
        Client second = waiter(leader.open(leader.connect(login)));
        Response refusal = new Response.WaitRefused(1, Answers.RIGHT_REVOKED);

        leader.log.apply(new Command.ChangeUser(new UserChange.Revoke(login.user(), RIGHT)));
        assertThat(second.line().push()).isEqualTo(refusal);
        assertThat(queue()).as("its caller may have the lock from a deposed leader").hasSize(1);
        second.ask(new Request.KeepAlive(second.session(), List.of(1L)));
        assertThat(second.line().push()).isEqualTo(refusal);

        leader.log.delay();
        release(first, heldToken());
        assertThat(second.line().push()).isNull();
    }

    @Test
    void aQueryWaitsForTheReleasesThatArrivedBeforeIt() {
        Client first = holder();
        waiter();
        long ticket = queue().get(0).ticket();
        TestClient reader = leader.connect();
        leader.log.delay();
        release(first, heldToken());

        reader.send(0, 50, new Request.Describe(NAME));
        assertThat(reader.push()).isNull();
        assertThat(reader.ask(new Request.Describe(new LockName("other"))))
                .isInstanceOf(Response.LockFree.class);
        leader.log.applyDelayed();
        leader.frontEnd.flush();
        reader.advance(Duration.ofMillis(10));
        assertThat(((Response.LockHeld) reader.push()).token()).isEqualTo(ticket);
    }

    @Test
    void aHolderThatHasNotCaughtUpIsInDoubtOnceAnybodyHasWaited() {
        Client first = leader.open();
        acquire(first);
        assertThat(details().isCurrent(heldToken())).isTrue();

        release(waiter(), queue().get(0).ticket());
        assertThat(queue()).isEmpty();
        assertThat(details().isCurrent(heldToken())).isFalse();
        assertThat(details().isStale(heldToken())).isFalse();

        caughtUp(first);
        assertThat(details().isCurrent(heldToken())).isTrue();
    }

    @Test
    void aTokenIsNotCurrentOnceAQueryNoLongerWaitsForItsRelease() {
        Client first = holder();
        waiter();
        long token = heldToken();
        TestClient reader = leader.connect();
        leader.log.delay();
        release(first, token);

        reader.send(0, 50, new Request.DescribeLock(NAME));
        leader.skippedNanos += Duration.ofSeconds(3).toNanos();
        reader.advance(Duration.ofMillis(10));
        assertThat(((Response.LockDetails) reader.push()).isCurrent(token)).isFalse();
    }

    @Test
    void aTryIsPutOffAfterTheEngineHasDroppedARelease() {
        Client first = holder();
        waiter();
        Client trying = leader.open();
        leader.log.answerWith(new Verdict.Busy());
        release(first, heldToken());
        leader.log.answerWith(null);

        assertThat(
                        TestLeader.code(
                                trying.ask(
                                        new Request.Acquire(trying.session(), 1, 0, false, LOCK))))
                .isEqualTo(ErrorCode.BUSY);
        release(first, heldToken());
        assertThat(
                        TestLeader.code(
                                trying.ask(
                                        new Request.Acquire(trying.session(), 1, 0, false, LOCK))))
                .isEqualTo(ErrorCode.NOT_AVAILABLE);
    }
}
