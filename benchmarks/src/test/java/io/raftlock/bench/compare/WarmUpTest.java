package io.raftlock.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.bench.peer.PeerSystem;

import org.junit.jupiter.api.Test;

class WarmUpTest {
    @Test
    void itHasTheHeaviestLoadThatTheClientCanPutAndAHotLock() {
        assertThat(WarmUp.of(PeerSystem.RAFT_LOCK))
                .extracting(Object::toString)
                .containsExactly("blocking:64", "async:256", "hot:16");
        assertThat(WarmUp.of(PeerSystem.ZOOKEEPER))
                .extracting(Object::toString)
                .containsExactly("blocking:64", "blocking:256", "hot:16");
    }
}
