package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class PeerWatchTest {
    @Test
    void aBlockedEngineIsAskedOnceAndCallersGetItsLastAnswer() {
        List<Runnable> questions = new ArrayList<>();
        PeerWatch watch = new PeerWatch(() -> new TreeMap<>(Map.of("n2", true)), questions::add);
        assertThat(watch.peers()).isEmpty();
        assertThat(watch.peers()).isEmpty();
        assertThat(questions).hasSize(1);
        questions.get(0).run();
        assertThat(watch.peers()).containsEntry("n2", true);
        assertThat(questions).hasSize(2);
    }
}
