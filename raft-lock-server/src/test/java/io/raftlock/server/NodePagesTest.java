package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.admin.AdminPages.Health;
import io.raftlock.server.admin.NodePages;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.raft.storage.DiskSpace;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

class NodePagesTest {
    private static final Leadership LEADS = new Leadership("LEADER", 7, true, "n1");
    private static final Leadership FOLLOWS = new Leadership("FOLLOWER", 7, false, "n2");
    private static final Leadership ALONE = new Leadership("CANDIDATE", 7, false, "");
    private static final DiskSpace ENOUGH = new DiskSpace(5L << 30, false);
    private static final DiskSpace LITTLE = new DiskSpace(12L << 20, true);

    private static Health health(Leadership leadership, DiskSpace disk) {
        return pages(leadership, disk).health();
    }

    private static NodePages pages(Leadership leadership, DiskSpace disk) {
        return pages(leadership, disk, "");
    }

    private static NodePages pages(Leadership leadership, DiskSpace disk, String exposure) {
        ReplicatedLog log = new StandingLog(leadership, new LockStateMachine());
        return new NodePages(
                "n1",
                log,
                () -> disk,
                () -> new ClusterHealth(List.of()),
                new ServerMetrics(log, disk::freeBytes, () -> 0, () -> 0, () -> 42),
                () -> exposure);
    }

    @Test
    void aNodeThatLeadsOrFollowsServes() {
        assertThat(health(LEADS, ENOUGH)).isEqualTo(new Health(true, "n1 leads in term 7"));
        assertThat(health(FOLLOWS, ENOUGH)).isEqualTo(new Health(true, "n1 follows n2"));
        assertThat(health(ALONE, ENOUGH))
                .isEqualTo(new Health(false, "n1 knows no leader: state CANDIDATE"));
    }

    @Test
    void aNodeWithLittleDiskSpaceServesAndSaysSo() {
        assertThat(health(LEADS, LITTLE))
                .isEqualTo(
                        new Health(
                                true,
                                "n1 leads in term 7; degraded: disk space is low, 12 MiB free"));
        assertThat(health(FOLLOWS, LITTLE).text()).contains("n1 follows n2; degraded");
        assertThat(health(ALONE, LITTLE).isServing()).isFalse();
    }

    @Test
    void aNodeThatOthersReachWithoutTlsSaysSo() {
        assertThat(pages(LEADS, ENOUGH, "takes all").health())
                .isEqualTo(new Health(true, "n1 leads in term 7; insecure: takes all"));
    }

    @Test
    void failedHandshakesAreStillCountedAfterAGarbageCollection() {
        ReplicatedLog log = new StandingLog(LEADS, new LockStateMachine());
        AtomicLong failed = new AtomicLong();
        try (ServerMetrics metrics = new ServerMetrics(log, () -> 0, () -> 0, () -> 0, () -> 0)) {
            metrics.countHandshakes(failed::get);
            System.gc();
            failed.set(3);

            assertThat(metrics.scrape()).contains("raftlock_tls_handshakes_failed_total 3.0");
        }
    }

    @Test
    void freeDiskSpaceIsAMetric() {
        assertThat(pages(FOLLOWS, LITTLE).metrics())
                .contains("raftlock_disk_free_bytes 1.2582912E7");
    }

    @Test
    void overloadAndTheWorkOfTheCollectorAreMetrics() {
        assertThat(pages(LEADS, ENOUGH).metrics())
                .contains("raftlock_refused_busy_total 42.0")
                .contains("jvm_gc_memory_allocated_bytes_total");
    }

    /** A log that nothing happens to. */
    record StandingLog(Leadership leadership, LockStateMachine state, boolean isCaughtUp)
            implements ReplicatedLog {
        StandingLog(Leadership leadership, LockStateMachine state) {
            this(leadership, state, true);
        }

        @Override
        public void propose(Command command, Consumer<Verdict> verdict) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void offer(Command command, Consumer<Verdict> verdict) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void appendOffered() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void propose(long term, Command command, Consumer<Verdict> verdict) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void confirmLeadership(Consumer<Boolean> confirmed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isLeading() {
            return leadership.leading();
        }

        @Override
        public int formatOfAll() {
            return 0;
        }

        @Override
        public List<String> memberAddresses() {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> T read(Function<LockStateMachine, T> reader) {
            return reader.apply(state);
        }
    }
}
