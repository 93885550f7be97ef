package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.raftlock.server.operator.NodeDescription;
import io.raftlock.server.startup.Exposure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Which nodes are closed. No port is opened here. */
class ExposureTest {
    private static final String REACHABLE = "client-address: 0.0.0.0:7401\n";
    private static final String TLS = "tls: {certificate: n1.pem, key: n1.key, authority: ca.pem}";

    @TempDir private Path folder;
    private final LockStateMachine state = new LockStateMachine(Snapshot.empty(Formats.NEWEST));
    private long index;

    private NodeConfig config(String more) throws Exception {
        String yaml =
                """
                node-id: n1
                data-dir: data
                members: [{id: n1, raft: "127.0.0.1:7301", client: "127.0.0.1:7401"}]
                """;
        return ConfigLoader.of(Files.writeString(folder.resolve("n1.yaml"), yaml + more)).node();
    }

    private void change(UserChange change) {
        state.apply(++index, new Entry(0, List.of(new Command.ChangeUser(change))));
    }

    private ReplicatedLog follower(boolean isCaughtUp) {
        return new NodePagesTest.StandingLog(
                new Leadership("FOLLOWER", 1, false, "n2"), state, isCaughtUp);
    }

    @Test
    void loopbackAndWhatIsMeantNeedNothing() throws Exception {
        assertThat(Exposure.judge(config("")).isClosed()).isFalse();
        assertThat(Exposure.judge(config(REACHABLE + "insecure: true")).isClosed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft-address: 0.0.0.0:7301",
                "client-address: 0.0.0.0:7401",
                "admin-address: 0.0.0.0:7501",
                "api-address: '[::]:7601'",
                "redis-address: 192.0.2.1:7701"
            })
    void aNodeThatOthersCanReachNeedsTls(String address) throws Exception {
        assertThatThrownBy(() -> Exposure.judge(config(address)))
                .hasMessageContainingAll(
                        "tls: missing",
                        address.substring(0, address.indexOf(':')),
                        "insecure: true");
        assertThat(Exposure.judge(config(address + "\n" + TLS)).isClosed()).isTrue();
    }

    @Test
    void whatAnOperatorHasLeftOpenIsReported() throws Exception {
        Exposure closed = Exposure.judge(config(REACHABLE + TLS));
        Exposure optional =
                Exposure.judge(config(REACHABLE + TLS.replace("}", ", mode: optional}")));
        assertThat(closed.describe(follower(true))).isEmpty();
        assertThat(optional.describe(follower(true))).contains("tls.mode is optional");

        change(new UserChange.Add("anyone", ""));
        change(new UserChange.Add("ops", ""));
        assertThat(closed.describe(follower(true))).contains("\"anyone\"");

        change(new UserChange.Remove("anyone"));
        assertThat(closed.describe(follower(true))).isEmpty();
    }

    @Test
    void nobodyMayWatchALockOnANodeThatIsClosedOrHasNotLoadedTheUsers() throws Exception {
        assertThat(mayWatch("", follower(true))).isTrue();
        assertThat(mayWatch("", follower(false))).isFalse();
        assertThat(mayWatch(REACHABLE + TLS, follower(true))).isFalse();
    }

    private boolean mayWatch(String settings, ReplicatedLog log) throws Exception {
        NodeConfig config = config(settings);
        try (NodeDescription facts =
                new NodeDescription(config, Exposure.judge(config), log, Optional::empty, null)) {
            return new NodeForGateways(log, facts, null).mayAcquire(null, new LockName("orders"));
        }
    }
}
