package io.raftlock.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseTest {
    @Test
    void aLeaseThatWasSeenToBeOverStaysOver() {
        long ttl = 1_000_000_000;
        long length = ttl - ttl / 100 - 10_000_000;
        // Its end lies beyond the largest long.
        long sent = Long.MAX_VALUE - 5;
        Lease lease = new Lease(ttl, sent);
        assertThat(lease.isLive(sent + length - 1)).isTrue();
        lease.confirm(sent + 9, sent + 20);
        lease.confirm(sent + 9, sent + 15);
        assertThat(lease.leftNanos(sent + 9)).isEqualTo(length + 11);
        assertThat(lease.suspectInNanos(sent + 20)).isEqualTo(ttl / 3);
        assertThat(lease.suspectInNanos(sent + 20 + ttl / 3)).isZero();
        assertThat(lease.isLive(sent + 20 + length)).isFalse();
        lease.confirm(sent, sent + 100);
        assertThat(lease.isLive(sent)).isFalse();
        assertThat(lease.leftNanos(sent)).isZero();
    }
}
