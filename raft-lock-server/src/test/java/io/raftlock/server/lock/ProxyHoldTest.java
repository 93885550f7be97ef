package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

/** Acquires on behalf of callers that wait in their client. */
class ProxyHoldTest {
    private static final ExtraTerms HAND_OFF = ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1);

    private final TestLog log = TestLog.inFormat(ExtraTerm.HAND_OFF.format());
    private final TestSession a = log.open();
    private final TestSession b = log.open();
    private final TestSession c = log.open();

    private long take(Request.Acquire acquire) {
        log.apply(acquire);
        return log.token(acquire);
    }

    @Test
    void aProxyGetsSpareTokensAlthoughOthersWaitAndIsRecalledFirst() {
        long token = take(b.acquire("x"));
        log.applyEntry(HAND_OFF.addTo(a.cache("x")), c.acquire("x"));
        log.restart();
        log.apply(b.release("x", token));

        Grant hold = log.hold("x");
        assertThat(log.notices())
                .map(Notice::kind)
                .containsExactly(Notice.Kind.HOLD_RECALLED, Notice.Kind.WAITER_GRANTED);
        assertThat(log.machine().spareTokensToPush(hold).first()).isGreaterThan(hold.token());
        assertThat(log.machine().spareTokens(hold))
                .as("for a retry, which may have missed the recall")
                .isEqualTo(SpareTokens.NONE);

        log.apply(a.renew("x", hold.token()));
        assertThat(log.hold("x").spare()).isEqualTo(hold.spare());
        log.apply(a.release("x", hold.token()));
        assertThat(log.hold("x").token()).isGreaterThan(hold.lastToken());
    }

    @Test
    void aProxyThatAnOperatorFreesIsPushedNoSpareTokens() {
        log.apply(HAND_OFF.addTo(a.cache("x")));
        log.apply(new Command.ForceRelease(new LockName("x"), 0, 1_000, ""));
        assertThat(log.machine().spareTokensToPush(log.hold("x"))).isEqualTo(SpareTokens.NONE);
    }

    @Test
    void theUserOfAProxysHoldClosesADeadlockEvenWithoutSpareTokens() {
        Request.Acquire proxy = a.cache("x");
        Command[] full = new Command[LogPosition.MAX_BATCH];
        Arrays.fill(full, new Command.Stamp());
        full[0] = Command.of(HAND_OFF.addTo(proxy));
        log.applyEntry(full);
        assertThat(log.hold("x").isCached()).isFalse();
        log.apply(b.acquire("y"));
        log.apply(b.acquireUntimed(1, LockMode.MUTEX, "x"));

        LockRequest ofUser =
                new LockRequest(new LockName("y"), 2, 0, "")
                        .untimed()
                        .withCaching(false, List.of(proxy.number()));
        assertThat(log.refusal(a.acquire(true, ofUser))).isEqualTo(ErrorCode.DEADLOCK);
    }

    @Test
    void aProxyPassesASetThatWaitsForALaterHoldOfItsClient() {
        long older = take(a.acquire("z", 2));
        long blocking = take(c.acquire("y"));
        log.apply(b.acquireUntimed(1, LockMode.MUTEX, "x", "y", "z"));
        Request.Acquire proxy = a.cache("y");
        log.apply(HAND_OFF.addTo(proxy));
        take(a.acquire("x", 3));
        log.apply(a.release("z", 2, older));

        log.apply(c.release("y", blocking));
        log.advanceMillis(1_000);
        log.apply(new Command.Stamp());
        assertThat(log.holds(proxy)).isTrue();
    }

    @Test
    void onlyACachedAcquireCanBeAProxy() {
        assertThat(log.refusal(HAND_OFF.addTo(a.acquire("x")))).isEqualTo(ErrorCode.MALFORMED);
        assertThat(log.refusal(HAND_OFF.with(ExtraTerm.HAND_OFF, 2).addTo(a.cache("x"))))
                .isEqualTo(ErrorCode.MALFORMED);
    }
}
