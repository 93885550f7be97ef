package io.raftlock.chaos.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Who fits beside others depends on the position, if a semaphore is resized or a latch opens. */
class SharingTest {
    private static final SessionId SESSION = new SessionId(1);
    private static final LockName K = new LockName("k");

    private final Sharing sharing = new Sharing();

    private static Claim claim(long owner, LockMode mode) {
        return new Claim(SESSION, owner, new LockRequest(K, owner, 0, "", mode));
    }

    @Test
    void aSemaphoreHasTheNumberOfPermitsThatWasSetBeforeThePosition() {
        sharing.resize(K, 1, 10);
        sharing.resize(K, 4, 20);
        List<Claim> one = List.of(claim(1, LockMode.semaphore(1, 2)));
        Claim next = claim(2, LockMode.semaphore(1, 2));
        assertThat(sharing.fits(next, one, 9)).isTrue();
        assertThat(sharing.fits(next, one, 10)).isFalse();
        assertThat(sharing.fits(next, one, 20)).isTrue();
        assertThat(sharing.fits(claim(2, LockMode.semaphore(3, 3)), one, 20)).isTrue();
        assertThat(sharing.fits(claim(2, LockMode.semaphore(4, 4)), one, 20)).isFalse();
        assertThat(sharing.changes("k")).containsExactly(10L, 20L);
    }

    @Test
    void aLatchLetsNobodyPassBeforeItsCountIsUsedUp() {
        Claim next = claim(1, LockMode.latch(3));
        assertThat(sharing.countDown(down(2), 10)).isEqualTo(1);
        assertThat(sharing.changes("k")).isEmpty();
        assertThat(sharing.countDown(down(2), 20)).isZero();
        assertThat(sharing.countDown(down(1), 30)).isZero();
        assertThat(sharing.fits(next, List.of(), 19)).isFalse();
        assertThat(sharing.fits(next, List.of(), 20)).isTrue();
        assertThat(sharing.changes("k")).containsExactly(20L);
    }

    @Test
    void aDeletedLatchIsClosedAndHasItsWholeCountAgain() {
        Claim next = claim(1, LockMode.latch(3));
        assertThat(sharing.countDown(down(3), 10)).isZero();
        sharing.deleteLatch(K, 20);
        assertThat(sharing.fits(next, List.of(), 19)).isTrue();
        assertThat(sharing.fits(next, List.of(), 20)).isFalse();
        assertThat(sharing.countDown(down(1), 30)).isEqualTo(2);
    }

    private static Request.CountDown down(int by) {
        return new Request.CountDown(SESSION, 1, 0, K, 3, by, 0);
    }
}
