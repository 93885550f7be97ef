package io.raftlock.server.lock;

import static io.raftlock.protocol.Quota.Resource.LOCKS;
import static io.raftlock.protocol.Quota.Resource.SESSIONS;
import static io.raftlock.protocol.Quota.Resource.WAITERS;
import static io.raftlock.protocol.Quota.Scope.CLIENT;
import static io.raftlock.protocol.Quota.Scope.PREFIX;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** Quotas in the state machine. Both sessions are of the client "test". */
class QuotasTest {
    private final TestLog log = TestLog.inFormat(Snapshot.RECALLS_FORMAT);
    private final TestSession a = log.open();
    private final TestSession b = log.open();

    private long secrets;

    private Quota set(Quota.Scope scope, String name, Quota.Resource resource, int most) {
        Quota quota = new Quota(scope, name, resource, most);
        assertThat(log.apply(new Command.SetQuota(quota))).isEqualTo(new Outcome.Done());
        return quota;
    }

    private Command opening(String client, long user) {
        return new Command.OpenSession(
                new SessionSecret(9, ++secrets), 10_000, new ClientMetadata(client, "", 0), user);
    }

    @Test
    void allSessionsOfAClientShareItsQuota() {
        set(CLIENT, "test", LOCKS, 2);
        log.applyEntry(a.acquire("x"), b.acquire("x"));
        log.restart();
        assertThat(log.apply(a.acquire("y")))
                .isEqualTo(
                        new Outcome.Refused(
                                ErrorCode.LIMIT_REACHED,
                                "the client \"test\" has reached its quota of locks, which is 2: use fewer, or raise it with \"raft-lock quotas set\""));
        log.apply(b.close());
        assertThat(log.apply(a.acquire("y"))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void aClientsOwnQuotaGoesBeforeThatOfEachClient() {
        set(CLIENT, "", SESSIONS, 1);
        set(CLIENT, "test", SESSIONS, 3);
        assertThat(log.applyEntry(opening("test", 0), opening("other", 0)))
                .allMatch(Outcome.SessionOpened.class::isInstance);
        assertThat(log.refusal(opening("test", 0))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.refusal(opening("other", 0))).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aUserDoesNotEscapeByAnotherClientName() {
        log.applyEntry(a.close(), b.close(), new Command.ChangeUser(new UserChange.Add("ops", "")));
        long ops = log.machine().access().find("ops").id();
        set(CLIENT, "ops", SESSIONS, 1);
        log.apply(opening("one", ops));
        log.restart();
        assertThat(log.refusal(opening("two", ops))).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aPrefixCountsWhatWasThereAndEachLockOfASet() {
        log.applyEntry(a.acquire("p/1"), a.acquire("q"));
        set(PREFIX, "p/", LOCKS, 2);
        LockRequest both =
                new LockRequest(
                        new LockName("p/2"),
                        1,
                        0,
                        "",
                        LockMode.MUTEX,
                        AcquireTerms.of(0, List.of(new LockName("p/3")), false));
        assertThat(log.refusal(b.acquire(true, both))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(
                        log.applyEntry(
                                b.acquire("p/2"),
                                b.acquire("p/1"),
                                b.acquire("r"),
                                b.acquire("p/3")))
                .extracting(Outcome::kind)
                .containsExactly(
                        Outcome.Kind.GRANTED,
                        Outcome.Kind.QUEUED,
                        Outcome.Kind.GRANTED,
                        Outcome.Kind.REFUSED);
        set(PREFIX, "p/", LOCKS, Quota.UNLIMITED);
        assertThat(log.apply(b.acquire("p/3"))).isInstanceOf(Outcome.Granted.class);
        assertThat(log.snapshot().quotas()).isEmpty();
    }

    @Test
    void aWaiterCountsUntilItIsGrantedOrGivesUp() {
        Quota ofPrefix = set(PREFIX, "", WAITERS, 2);
        Quota ofClient = set(CLIENT, "test", WAITERS, 5);
        Request.Acquire last = b.acquire("x", 2);
        log.applyEntry(a.acquire("x"), b.acquire("x"), last);
        log.restart();
        assertThat(log.refusal(b.acquire("x", 3))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.machine().quotas().used(ofClient)).isEqualTo(2);
        log.applyEntry(a.close(), Command.of(b.cancel(last)));
        assertThat(log.machine().quotas().used(ofPrefix)).isZero();
        assertThat(log.machine().quotas().used(ofClient)).isZero();
    }

    @Test
    void impossibleAndTooManyQuotasAreRefused() {
        assertThat(log.refusal(new Command.SetQuota(new Quota(PREFIX, "p", SESSIONS, 1))))
                .isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(log.refusal(new Command.SetQuota(new Quota(CLIENT, "c", LOCKS, -1))))
                .isEqualTo(ErrorCode.MALFORMED);
        log.applyEntry(
                IntStream.rangeClosed(0, Quotas.MAX_QUOTAS)
                        .mapToObj(at -> new Command.SetQuota(new Quota(CLIENT, "c" + at, LOCKS, 1)))
                        .toArray(Command[]::new));
        assertThat(log.snapshot().quotas()).hasSize(Quotas.MAX_QUOTAS);
    }
}
