package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.Role;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

class NodeComplaintsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long HOUR = 3_600 * SECOND;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir Path folder;

    private final RunHistory history =
            RunHistory.of(
                    List.of(
                            new Event.PhaseBegan(0, Event.Phase.START),
                            new Event.FaultBegan(
                                    10 * SECOND + 400_000, 0, "SYNC_ERROR", "n1", "n1", 1),
                            new Event.FaultEnded(20 * SECOND, 0, "SYNC_ERROR", "proof"),
                            new Event.FaultBegan(30 * SECOND, 1, "KILL", "n1", "n1", 1),
                            new Event.FaultEnded(40 * SECOND, 1, "KILL", "proof"),
                            new Event.FaultBegan(50 * SECOND, 2, "NAME_FAILURE", "c1,n1", "n1", 1),
                            new Event.FaultEnded(55 * SECOND, 2, "NAME_FAILURE", "proof"),
                            new Event.PhaseBegan(90 * SECOND, Event.Phase.STOP)));

    @Test
    void anErrorWhileTheDiskFailsHasAReason() throws IOException {
        assertThat(found("n1", "00:00:15.000")).isEmpty();
        assertThat(found("n1", "00:00:24.000")).isEmpty();
    }

    @Test
    void anErrorWhileTheDiskFailsAndTheNodesClockIsWrongHasAReason() throws IOException {
        assertThat(found("n1", "01:00:15.000")).isEmpty();
        assertThat(found("n1", "02:00:15.000")).hasSize(1);
    }

    @Test
    void anErrorInTheMillisecondInWhichTheFaultBeganHasAReason() throws IOException {
        assertThat(found("n1", "00:00:10.000")).isEmpty();
        assertThat(found("n1", "00:00:09.999")).hasSize(1);
    }

    @Test
    void failingNamesExplainOnlyRedissonsLookUpsUntilItsCacheExpires() throws IOException {
        String unresolved = "Z ERROR ServiceManager - Unable to resolve rediss://n1:9300";
        List<String> lines =
                List.of(
                        "2026-01-01T00:00:49.000" + unresolved,
                        "2026-01-01T00:00:52.000Z ERROR Other - Unable to resolve n1",
                        "2026-01-01T00:00:52.000" + unresolved,
                        "2026-01-01T00:01:09.000" + unresolved,
                        "2026-01-01T00:01:11.000" + unresolved);
        Path log = Files.write(folder.resolve("c1.err"), lines);

        assertThat(
                        new NodeComplaints(history, List.of(START.getEpochSecond() * SECOND))
                                .of("c1", log))
                .extracting(event -> ((Event.Noted) event).text())
                .containsExactly(lines.get(0), lines.get(1), lines.get(4));
    }

    @Test
    void anErrorAtAnotherTimeOrOnAnotherNodeHasNone() throws IOException {
        assertThat(found("n1", "00:00:09.900"))
                .singleElement()
                .satisfies(event -> assertThat(event.atNanos()).isEqualTo(9_900_000_000L));
        assertThat(found("n1", "00:00:26.000")).hasSize(1);
        assertThat(found("n1", "00:00:35.000")).hasSize(1);
        assertThat(found("n2", "00:00:15.000")).hasSize(1);
    }

    @Test
    void anErrorWhileTheDiskFailsAndAStrobeSetsTheClockBackHasAReason() throws IOException {
        Step strobe = Step.of(0, FaultKind.WALL_STROBE, Role.LEADER, 1).amount(10_000);
        Event clocks =
                new Event.Noted(
                        0, "clocks", "machine", Long.toString(START.getEpochSecond() * SECOND));
        Path log =
                Files.writeString(
                        folder.resolve("log"),
                        "2026-01-01T00:00:05.000Z ERROR NodeImpl - it went wrong\n");

        NodeComplaints complaints =
                NodeComplaints.in(
                        history.with(List.of(clocks)),
                        new Schedule(1, 3, List.of(), List.of(strobe)));

        assertThat(complaints.of("n1", log)).isEmpty();
        assertThat(complaints.of("n2", log)).hasSize(1);
    }

    @Test
    void aNodeThatWroteNothingHasNoComplaints() throws IOException {
        assertThat(complaints().of("n3", folder.resolve("none"))).isEmpty();
    }

    @Test
    void aSnapshotThatCannotBeStoredIsAFailure() throws IOException {
        String copying = "LocalSnapshotCopier - Fail to start copy job\n";
        String interrupted = "java.nio.channels.ClosedByInterruptException: null\n\tat a.b.C\n";
        String syncing = "LocalSnapshotCopier - Fail to sync snapshot writer path=snapshot/temp\n";
        String node = "CheckedSnapshots - The snapshot that the leader sent could not be written\n";
        assertThat(found("n2", "00:00:15.000", copying + interrupted)).hasSize(1);
        assertThat(found("n2", "00:00:15.000", syncing)).hasSize(1);
        assertThat(found("n2", "00:00:15.000", node)).hasSize(1);
    }

    @Test
    void aSnapshotWhoseListOfFilesDidNotComeIsNoFailureButOneWhoseListIsUnreadable()
            throws IOException {
        String list = "LocalSnapshotMetaTable - ";
        assertThat(found("n2", "00:00:15.000", list + "Null buf to load.\n")).isEmpty();
        assertThat(found("n2", "00:00:15.000", list + "Fail to load meta from buffer.\n"))
                .hasSize(1);
    }

    @Test
    void aSnapshotThatIsRepeatedWhileItIsLoadedIsNoFailure() throws IOException {
        String error =
                """
                RpcRequestProcessor - handleRequest group_id: "raft-lock"
                meta {
                  last_included_index: 32603
                }
                 failed
                java.lang.NullPointerException: curCopier
                  at com.alipay.sofa.jraft.util.Requires.requireNonNull(Requires.java:55)
                  at a.b.SnapshotExecutorImpl.installSnapshot(SnapshotExecutorImpl.java:524)
                """;
        assertThat(found("n2", "00:00:15.000", error)).isEmpty();
        assertThat(found("n2", "00:00:15.000", error.replace("curCopier", "node"))).hasSize(1);
        assertThat(found("n2", "00:00:15.000", error.replace("installSnapshot", "load")))
                .hasSize(1);
    }

    @Test
    void aRetryTimerThatFiresWhileASnapshotIsSentIsNoFailure() throws IOException {
        String error =
                """
                LogThreadPoolExecutor - Uncaught exception in pool: JRAFT_RPC_CLOSURE_EXECUTOR, x.
                java.lang.IllegalArgumentException: Replicator [raft-lock, n2:9000, Follower] \
                already has a snapshot reader, current state is Probe
                  at a.b.Replicator.installSnapshot(Replicator.java:636)
                  at a.b.Replicator.sendEmptyEntries(Replicator.java:778)
                  at a.b.Replicator.sendProbeRequest(Replicator.java:1731)
                  at a.b.Replicator.continueSending(Replicator.java:1011)
                  at a.b.Replicator.onBlockTimeoutInNewThread(Replicator.java:968)
                """;
        assertThat(found("n2", "00:00:15.000", error)).isEmpty();
        // From this caller, the exception would stop the follower's heartbeats.
        String ofHeartbeat = error.replace("onBlockTimeoutInNewThread", "onHeartbeatReturned");
        assertThat(found("n2", "00:00:15.000", ofHeartbeat)).hasSize(1);
        assertThat(found("n2", "00:00:15.000", error.replace("Probe\n", "Replicate\n"))).hasSize(1);
        assertThat(found("n2", "00:00:15.000", error.replace("snapshot reader", "timer")))
                .hasSize(1);
    }

    @Test
    void aHarmlessErrorDoesNotExcuseTheOneBeforeIt() throws IOException {
        String errors = "NodeImpl - it went wrong\nERROR NodeImpl - Fail to add a replicator\n";
        assertThat(found("n2", "00:00:15.000", errors)).hasSize(1);
    }

    private List<Event> found(String node, String time) throws IOException {
        return found(node, time, "NodeImpl - it went wrong\n");
    }

    private List<Event> found(String node, String time, String error) throws IOException {
        Path log = folder.resolve("log");
        Files.writeString(
                log,
                "2026-01-01T%sZ ERROR %s2026-01-01T%sZ INFO fine\n".formatted(time, error, time));
        return complaints().of(node, log);
    }

    private NodeComplaints complaints() {
        return new NodeComplaints(
                history,
                List.of(START.getEpochSecond() * SECOND, START.getEpochSecond() * SECOND + HOUR));
    }
}
