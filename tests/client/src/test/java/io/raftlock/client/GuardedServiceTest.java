package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.guard.HighWaterMarks;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.UnverifiedTokenException;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.Outcome;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What {@link HighWaterMarks} learns from the cluster about a lock for which it has no mark. */
class GuardedServiceTest extends SimulatedClient {
    private final List<FencingToken> writes = new ArrayList<>();
    private RaftLockClient service;
    private HighWaterMarks marks;

    @BeforeEach
    void startService() {
        service = newClient(7);
        restartService();
    }

    private void restartService() {
        marks = new HighWaterMarks(service, 1);
    }

    private void write(FencingToken token) throws Exception {
        thread.run(() -> marks.run("k", token, () -> writes.add(token)));
    }

    private AbstractThrowableAssert<?, ?> assertRejected(FencingToken token) {
        List<FencingToken> before = List.copyOf(writes);
        AbstractThrowableAssert<?, ?> failure = assertThatThrownBy(() -> write(token)).cause();
        assertThat(writes).isEqualTo(before);
        return failure;
    }

    private void assertStale(FencingToken token, FencingToken highest) {
        assertRejected(token)
                .isInstanceOfSatisfying(
                        StaleTokenException.class,
                        stale -> assertThat(stale.highest()).isEqualTo(highest));
    }

    private void assertUnverified(FencingToken token, String... phrases) {
        assertRejected(token)
                .isInstanceOf(UnverifiedTokenException.class)
                .hasMessageContainingAll(phrases);
    }

    private LockGrant soon(CompletableFuture<LockGrant> acquire) {
        timeUntilDone(acquire, Duration.ofSeconds(1));
        return valueOf(acquire);
    }

    private FencingToken release(LockGrant grant) {
        timeUntilDone(grant.releaseAsync(), Duration.ofSeconds(1));
        return grant.token();
    }

    @Test
    void aReplacedHolderIsStaleAfterARestart() throws Exception {
        FencingToken replaced = release(grant());
        FencingToken current = grant().token();
        write(current);

        restartService();
        assertStale(replaced, current);
        write(current);
        assertThat(writes).containsExactly(current, current);
    }

    @Test
    void aSittingHolderPassesAlthoughHigherTokensOfOtherLocksWereForgotten() throws Exception {
        FencingToken sitting = grant().token();
        write(sitting);
        for (String name : List.of("a", "b")) {
            FencingToken token = grant(client.lock(name)).token();
            thread.run(() -> marks.check(name, token));
        }
        write(sitting);
        assertThat(writes).containsExactly(sitting, sitting);
    }

    @Test
    void oneQueryAndNoSessionSetAMarkThatThenNeedsNoCluster() throws Exception {
        LockGrant grant = grant();
        cluster.received.clear();
        write(grant.token());
        assertThat(cluster.count(Request.Describe.class)).isEqualTo(1);
        assertThat(cluster.count(Request.DescribeLock.class)).isZero();
        assertThat(service.sessionId()).isEmpty();

        release(grant);
        cluster.killAll();
        write(grant.token());
        assertThat(writes).hasSize(2);
    }

    @Test
    void aRequestThatArrivesAfterItsHolderHasReleasedIsUnverified() {
        FencingToken released = release(grant());
        assertRejected(released)
                .isInstanceOf(UnverifiedTokenException.class)
                .hasMessage(
                        "the token %s of the lock \"k\" cannot be verified, because nobody holds the lock: acquire it again, and hold it until the request is answered",
                        released.value());
    }

    @Test
    void aTokenThatWasNeverIssuedSetsNoMark() throws Exception {
        FencingToken current = grant().token();
        assertUnverified(new FencingToken(Long.MAX_VALUE), "none of its holders has that token");
        write(current);
    }

    @Test
    void noTokenOfACachedHoldIsVerifiedEvenAfterADetach() throws Exception {
        FencingToken earlier = release(grant());
        AcquireOptions cached = AcquireOptions.defaults().cacheFor(Duration.ofMinutes(1));
        FencingToken used = release(soon(lock.acquireAsync(cached)));
        LockGrant inUse = soon(lock.acquireAsync(cached));
        assertThat(thread.call(() -> service.validate("k", used))).isEqualTo(TokenStatus.CURRENT);

        assertStale(earlier, used);
        assertUnverified(used, "is cached", "without cacheFor");
        assertUnverified(inUse.token(), "is cached", "without cacheFor");

        DetachedHold detached = thread.call(() -> inUse.detach(TTL));
        assertUnverified(used, "detached", "take it up");
        write(thread.call(() -> client.takeUp(detached)).orElseThrow().token());
    }

    @Test
    void neitherAHolderInDoubtNorItsSuccessorIsVerified() throws Exception {
        FencingToken token = grant().token();
        long value = token.value();
        cluster.answers(
                Request.Describe.class,
                new Response.LockHeld(
                        value,
                        session(),
                        new ClientMetadata("", "", 1),
                        "",
                        1,
                        value,
                        true,
                        /* isBeingReleased= */ false));
        assertUnverified(token, "not sure of its holder", "send the request again");
        assertUnverified(new FencingToken(value + 1), "not sure of its holder");

        cluster.answersInstead = _ -> null;
        write(token);
    }

    @Test
    void everyReaderPassesButNotOneThatHasLeft() throws Exception {
        DistributedLock read = client.readWriteLock("k").readLock();
        FencingToken first = grant(read).token();
        LockGrant second = grant(read);
        LockGrant third = grant(read);
        FencingToken left = release(second);

        assertStale(left, third.token());
        write(third.token());
        restartService();
        assertUnverified(release(third), "none of its holders has that token");
        write(first);
    }

    @Test
    void theTokenOfARedisKeyPasses() throws Exception {
        server.apply(new Command.SetKeyLimits(new KeyLimits(TTL.toMillis(), false)));
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, 2), TTL.toMillis(), new ClientMetadata("", "", 1));
        SessionId session = ((Outcome.SessionOpened) server.apply(open)).session();
        KeyTransaction.Change take =
                new KeyTransaction.Change(
                        0, KeyTransaction.Action.TAKE, new Bytes(new byte[] {1}), TTL.toMillis());
        KeyTransaction set =
                new KeyTransaction(
                        List.of(new LockName("k")),
                        List.of(),
                        List.of(new KeyTransaction.Step(KeyTransaction.Guard.ALWAYS, take)),
                        false);
        server.apply(Command.of(new Request.Transact(session, 1, 0, set)));

        write(thread.call(() -> service.describe("k")).orElseThrow().token());
        assertThat(writes).hasSize(1);
    }

    @Test
    void withoutAClusterNothingRuns() {
        FencingToken token = grant().token();
        cluster.killAll();
        assertRejected(token)
                .isInstanceOf(UnverifiedTokenException.class)
                .hasMessageContaining("when the cluster is available")
                .hasCauseInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void theServiceNeedsOnlyTheRightToInspect() throws Exception {
        server.strangerLocks("k");
        FencingToken token = thread.call(() -> service.describe("k")).orElseThrow().token();
        server.apply(new Command.ChangeUser(new UserChange.Add("anyone", "")));
        server.addUser("ops", "secret");
        server.addUser("store", "secret");
        service = build(builder().credentials(new Credentials("store", "secret")), 8);
        restartService();
        assertUnverified(token, "the right to inspect");

        Right inspect = new Right(Right.Action.INSPECT, "k");
        server.apply(new Command.ChangeUser(new UserChange.Grant("store", inspect)));
        write(token);
        assertThat(writes).containsExactly(token);
    }
}
