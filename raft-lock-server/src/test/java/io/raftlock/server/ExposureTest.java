package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a node says when it is open to strangers. No port is opened here. */
class ExposureTest {
    private static final String TLS = "tls: {certificate: n1.pem, key: n1.key, authority: ca.pem}";
    private static final Leadership LEADS = new Leadership("LEADER", 1, true, "n1");

    @TempDir private Path folder;
    private final LockStateMachine state =
            new LockStateMachine(new Snapshot(0, 0, 0, Formats.NEWEST, List.of(), List.of()));
    private final ReplicatedLog leader = new NodePagesTest.StandingLog(LEADS, state);
    private long index;

    private NodeConfig config(String host, String more) throws IOException {
        String yaml =
                """
        node-id: n1
        data-dir: data
        client-address: %s:7401
        members: [{id: n1, raft: "127.0.0.1:7301", client: "127.0.0.1:7401"}]
        """;
        return ConfigLoader.of(
                        Files.writeString(folder.resolve("n1.yaml"), yaml.formatted(host) + more))
                .node();
    }

    private void change(UserChange change) {
        state.apply(++index, new Entry(0, List.of(new Command.ChangeUser(change))));
    }

    @Test
    void loopbackAndWhatIsMeantNeedNothing() throws IOException {
        assertThat(Exposure.of(config("127.0.0.1", ""), leader)).isEmpty();
        assertThat(Exposure.of(config("0.0.0.0", "insecure: true"), leader)).isEmpty();
    }

    @Test
    void theRedisPortAloneExposesANode() throws IOException {
        assertThat(Exposure.of(config("127.0.0.1", "redis-address: 0.0.0.0:7701"), leader))
                .isEqualTo(Exposure.of(config("0.0.0.0", ""), leader))
                .isPresent();
    }

    @Test
    void aNodeIsExposedUntilItHasTlsAndAllCallersNeedAUser() throws IOException {
        NodeConfig encrypted = config("0.0.0.0", TLS);
        assertThat(Exposure.of(config("0.0.0.0", ""), leader).orElseThrow())
                .contains("without TLS", "has no users");
        assertThat(Exposure.of(encrypted, leader))
                .contains("serves callers without credentials, as the cluster has no users");

        change(new UserChange.Add("anyone", ""));
        change(new UserChange.Add("ops", ""));
        assertThat(Exposure.of(encrypted, leader).orElseThrow()).contains("\"anyone\"");

        change(new UserChange.Remove("anyone"));
        assertThat(Exposure.of(encrypted, leader)).isEmpty();
    }

    @Test
    void aNodeWithoutALeaderDoesNotJudgeTheUsers() throws IOException {
        ReplicatedLog starting =
                new NodePagesTest.StandingLog(new Leadership("FOLLOWER", 0, false, ""), state);

        assertThat(Exposure.of(config("0.0.0.0", TLS), starting)).isEmpty();
    }

    @Test
    void aNodeThatFollowsALeaderDoesNotJudgeTheUsersUntilItHasCaughtUp() throws IOException {
        assertThat(Exposure.of(config("0.0.0.0", TLS), follower(false))).isEmpty();
        assertThat(Exposure.of(config("0.0.0.0", TLS), follower(true))).isPresent();
    }

    @Test
    void nobodyMayWatchALockOnANodeThatHasNotLoadedTheUsers() {
        LockName lock = new LockName("orders");

        assertThat(new NodeForGateways(follower(false), null, null).mayAcquire(null, lock))
                .isFalse();
        assertThat(new NodeForGateways(follower(true), null, null).mayAcquire(null, lock)).isTrue();
    }

    private ReplicatedLog follower(boolean isCaughtUp) {
        return new NodePagesTest.StandingLog(
                new Leadership("FOLLOWER", 1, false, "n2"), state, isCaughtUp);
    }

    @Test
    void aStartWarnsOfBoth() throws IOException {
        try (LogLines log = new LogLines(Exposure.class);
                Exposure exposure = new Exposure(config("0.0.0.0", ""), leader)) {
            exposure.warn();

            Await.until("both warnings", Patience.LONG, () -> log.lines().size() == 2);
            assertThat(log.lines().get(0))
                    .contains("without TLS")
                    .endsWith("set \"insecure: true\" if this is intended");
            assertThat(log.lines().get(1)).contains("has no users", "docs/operate/access.md");
        }
    }
}
