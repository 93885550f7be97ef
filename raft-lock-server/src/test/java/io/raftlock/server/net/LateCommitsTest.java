package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Requests that are committed long after they have arrived. */
class LateCommitsTest {
    private final TestLeader leader = new TestLeader(Snapshot.SAFE_DEFAULTS_FORMAT, Long.MAX_VALUE);

    @Test
    void anOpenDoesNotTakeTheConnectionFromASessionThatWasAttachedSince() {
        Client elsewhere = leader.open();
        Client moved = new Client(leader.connect(), elsewhere.session(), elsewhere.secret());
        leader.log.delay();
        moved.line().send(0, 50, leader.opening());
        moved.ask(new Request.Attach(moved.session(), moved.secret()));

        leader.log.applyDelayed();
        assertThat(moved.line().push()).isInstanceOf(Response.Unknown.class);
        assertThat(moved.acquire(1, "a", LockMode.MUTEX)).isInstanceOf(Response.Granted.class);
    }

    /** Sends a forced release that awaits its holder, and returns the cluster time after that. */
    private long forceWithoutCommit() {
        leader.clock.cluster().start(1, 0, leader.clock.nanos());
        leader.open().acquire(1, "a", LockMode.MUTEX);
        leader.log.delay();
        leader.connect()
                .send(
                        0,
                        50,
                        new Request.ForceRelease(
                                FakeAdministration.ADMIN_SECRET,
                                new LockName("a"),
                                0,
                                Request.ForceRelease.UNTIL_HEARD,
                                ""));
        return leader.clock.clusterMillis();
    }

    private long clusterMillisAfter(Duration time) {
        leader.skippedNanos += time.toNanos();
        return leader.clock.clusterMillis();
    }

    @Test
    void inFormat9TheClusterClockWaitsForAForcedReleaseThatIsCommittedLate() {
        long sentMillis = forceWithoutCommit();

        long stoppedMillis = clusterMillisAfter(Duration.ofSeconds(5));
        assertThat(stoppedMillis).isLessThanOrEqualTo(sentMillis + 250);
        leader.log.applyDelayed();
        assertThat(clusterMillisAfter(Duration.ofSeconds(1)))
                .isGreaterThanOrEqualTo(stoppedMillis + 1_000);
    }

    @Test
    void aForcedReleaseThatIsNotLateYetLetsTheClockRun() {
        forceWithoutCommit();
        assertThat(clusterMillisAfter(Duration.ofMillis(200))).isGreaterThanOrEqualTo(200);
    }
}
