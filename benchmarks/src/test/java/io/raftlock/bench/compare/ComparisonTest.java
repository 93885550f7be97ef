package io.raftlock.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.peer.PeerSystem;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class ComparisonTest {
    private static final List<Cell> CELLS =
            List.of(Cell.parse("renew:16"), Cell.parse("async:16"), Cell.parse("hot:16"));

    @Test
    void aSystemHasTheCellsThatItsClientHasCallsFor() {
        assertThat(possible(PeerSystem.RAFT_LOCK))
                .containsExactly("renew:16", "async:16", "hot:16");
        assertThat(possible(PeerSystem.ZOOKEEPER)).containsExactly("renew:16", "hot:16");
        assertThat(possible(PeerSystem.RAFT_LOCK_HAND_OFF)).containsExactly("hot:16");
        assertThat(possible(PeerSystem.HAZELCAST)).containsExactly("hot:16");
        assertThat(possible(PeerSystem.REDISSON_FAIR)).containsExactly("hot:16");
    }

    @Test
    void aCellHasTheCommonNumberOfRepeatsUnlessItHasItsOwn() {
        Comparison.Settings settings =
                new Comparison.Settings(
                        List.of(),
                        CELLS,
                        5,
                        Map.of(Cell.parse("hot:16"), 15, Cell.parse("procs:2"), 4),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO,
                        1);
        assertThat(
                        Stream.of("hot:16", "hot:256", "procs:2", "procs:8")
                                .map(Cell::parse)
                                .map(settings::repeatsOf))
                .containsExactly(15, 5, 4, 3);
    }

    private static List<String> possible(PeerSystem system) {
        return CELLS.stream()
                .filter(cell -> Comparison.can(system, cell))
                .map(Cell::toString)
                .toList();
    }
}
