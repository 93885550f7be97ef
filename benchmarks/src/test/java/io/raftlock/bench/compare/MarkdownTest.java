package io.raftlock.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.peer.PeerSystem;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class MarkdownTest {
    private static final Cell CELL = Cell.parse("blocking:16");
    private static final Times TIMES = new Times(1_000, 2_000, 3_000);
    private static final Latencies LATENCIES = new Latencies(TIMES, TIMES, TIMES, TIMES, 0);

    @Test
    void aTableHasMediansAndTheMedianOfHowManyTimesOursIs() {
        Figures figures =
                new Figures(
                        List.of(
                                row(PeerSystem.RAFT_LOCK, 1, 100),
                                row(PeerSystem.RAFT_LOCK, 2, 900),
                                row(PeerSystem.RAFT_LOCK, 3, 300),
                                row(PeerSystem.ETCD, 1, 50),
                                row(PeerSystem.ETCD, 2, 90),
                                row(PeerSystem.ETCD, 3, 60)),
                        List.of(new Pooled(PeerSystem.RAFT_LOCK, CELL, LATENCIES)),
                        List.of());
        String text = text(figures, PeerSystem.ETCD, PeerSystem.REDISSON_FAIR);
        assertThat(text)
                .contains("| raft-lock | 300 |")
                .contains("| jetcd on etcd | 60 (5.0 x) |")
                .contains("| raft-lock | 1.00 / 2.00 |")
                .doesNotContain("fair")
                .doesNotContain("issing");
    }

    @Test
    void whatASystemGaveNoFigureForIsMissingAndTheReasonBelow() {
        Figures figures =
                new Figures(
                        List.of(row(PeerSystem.RAFT_LOCK, 100), row(PeerSystem.ZOOKEEPER, 50)),
                        List.of(),
                        List.of(
                                new Missing(PeerSystem.ETCD, 1, CELL, "no lease"),
                                new Missing(PeerSystem.ZOOKEEPER, 2, CELL, "no leader")));
        assertThat(text(figures, PeerSystem.ETCD, PeerSystem.ZOOKEEPER))
                .contains("| jetcd on etcd | missing |")
                .contains("| Curator on ZooKeeper | 50 (2.0 x) |")
                .contains("- jetcd on etcd, repeat 1, no figure for blocking:16: no lease\n")
                .contains("- Curator on ZooKeeper, repeat 2, no figure for blocking:16: no leader");
    }

    @Test
    void renewalsHaveTablesOfTheirOwnWithoutThoseWhoCannotBeAsked() {
        Cell renew = Cell.parse("renew:16");
        Times renewal = new Times(250, 500, 750);
        Latencies latencies = new Latencies(TIMES, TIMES, TIMES, renewal, 0);
        List<Row> rows =
                List.of(
                        new Row(PeerSystem.RAFT_LOCK, 1, renew, 900, latencies),
                        new Row(PeerSystem.ETCD, 1, renew, 300, latencies));
        String text =
                new Markdown(
                                new Figures(
                                        rows,
                                        List.of(new Pooled(PeerSystem.RAFT_LOCK, renew, latencies)),
                                        List.of()),
                                List.of(
                                        PeerSystem.RAFT_LOCK,
                                        PeerSystem.HAZELCAST,
                                        PeerSystem.ETCD),
                                List.of(renew))
                        .text();
        assertThat(text)
                .contains("### Operations a second")
                .contains("| jetcd on etcd | 300 (3.0 x) |")
                .contains("### Renewal in ms")
                .contains("| raft-lock | 0.25 / 0.50 |")
                .doesNotContain("Hazelcast");
    }

    @Test
    void aSmallFactorIsNotRoundedToNothing() {
        Figures figures =
                new Figures(
                        List.of(row(PeerSystem.RAFT_LOCK, 2), row(PeerSystem.ETCD, 100)),
                        List.of(),
                        List.of());
        assertThat(text(figures, PeerSystem.ETCD)).contains("| 100 (0.02 x) |");
    }

    @Test
    void anOptionIsComparedWithEachSystemButIsNoRivalOfTheDefault() {
        List<Row> rows =
                List.of(
                        row(PeerSystem.RAFT_LOCK, 100),
                        row(PeerSystem.RAFT_LOCK_ASYNC_RELEASE, 180),
                        row(PeerSystem.HAZELCAST, 120));
        assertThat(
                        text(
                                new Figures(rows, List.of(), List.of()),
                                PeerSystem.RAFT_LOCK_ASYNC_RELEASE,
                                PeerSystem.HAZELCAST))
                .contains("| raft-lock, async release (opt-in) | 180 |")
                .contains("| Hazelcast CP | 120 (0.8 x) |")
                .contains("| system | raft-lock, async release (opt-in), blocking:16 |")
                .contains("| raft-lock | 1.80 |\n| Hazelcast CP | 1.50 |");
    }

    @Test
    void theLongestWaitIsBesideTheRateOfAHotLock() {
        Cell hot = Cell.parse("hot:16");
        List<Row> rows =
                List.of(
                        new Row(PeerSystem.REDIS, 1, hot, 500, waited(20_000)),
                        new Row(PeerSystem.REDIS, 2, hot, 500, waited(1_000_000)),
                        new Row(PeerSystem.REDIS, 3, hot, 500, waited(30_000)));
        Figures figures =
                new Figures(
                        rows,
                        List.of(new Pooled(PeerSystem.REDIS, hot, waited(1_000_000))),
                        List.of());
        assertThat(new Markdown(figures, List.of(PeerSystem.REDIS), List.of(hot)).text())
                .contains("| system | 16 | longest wait, 16 |")
                .contains("| SET NX on Redis, no persistence | 500 | 30 / 1,000 |");
    }

    private static Latencies waited(double micros) {
        return new Latencies(TIMES, TIMES, TIMES, TIMES, micros);
    }

    private static String text(Figures figures, PeerSystem... others) {
        List<PeerSystem> systems = new ArrayList<>(List.of(PeerSystem.RAFT_LOCK));
        systems.addAll(List.of(others));
        return new Markdown(figures, systems, List.of(CELL)).text();
    }

    private static Row row(PeerSystem system, double rate) {
        return row(system, 1, rate);
    }

    private static Row row(PeerSystem system, int repeat, double rate) {
        return new Row(system, repeat, CELL, rate, LATENCIES);
    }
}
