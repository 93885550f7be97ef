package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.WireTap;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The commands, when their only address is a forwarded port of a follower. */
class PortForwardTest {
    @TempDir private Path folder;

    private final LoopbackPorts ports = new LoopbackPorts();
    private final List<WireTap> taps = new ArrayList<>();
    private final Map<String, Object> environment =
            new HashMap<>(Map.of("RAFT_LOCK_ADMIN_SECRET", LocalCluster.ADMIN_SECRET));
    private CapturedProgram program = new CapturedProgram();

    /** The node that led when the cluster had started. */
    private int leader;

    /** What happens at the addresses that the members advertise. */
    private enum OwnAddresses {
        REFUSE,
        HANG
    }

    @AfterEach
    void closeTaps() {
        taps.forEach(WireTap::close);
    }

    private LocalCluster start(OwnAddresses own, String... settings) throws IOException {
        LocalCluster.Builder builder = LocalCluster.in(folder).nodes(3).settings(settings);
        for (int node = 0; node < 3; node++) {
            int port = ports.next();
            builder.behindProxy(node, "127.0.0.1:" + port, tap(port).address());
        }
        // The roles are read from the health checks, which need the advertised addresses.
        LocalCluster cluster = builder.start();
        leader = cluster.leader();
        taps.forEach(own == OwnAddresses.HANG ? WireTap::cut : WireTap::close);
        return cluster;
    }

    private int follower(int which) {
        return (leader + which) % 3;
    }

    private WireTap tap(int port) throws IOException {
        WireTap tap = WireTap.to(port);
        taps.add(tap);
        return tap;
    }

    private WireTap forwardTo(LocalCluster cluster, int node) throws IOException {
        WireTap forward = tap(cluster.config(node).clientAddress().port());
        environment.put("RAFT_LOCK_ENDPOINTS", forward.address());
        return forward;
    }

    /** Runs the command, checks its exit code, and returns all that it has printed. */
    private String run(int exitCode, String... args) {
        program = new CapturedProgram();
        environment.forEach(program::with);
        assertThat(program.run(args))
                .as("%s: %s%s", List.of(args), program.out(), program.err())
                .isEqualTo(exitCode);
        return program.out() + program.err();
    }

    @Test
    void theCommandsForTheLeaderWorkWhileItsOwnAddressHangs() throws Exception {
        try (LocalCluster cluster = start(OwnAddresses.HANG)) {
            forwardTo(cluster, follower(1));
            RaftLockClient client = cluster.client("billing");
            LockGrant grant = client.lock("a").acquire();

            assertThat(run(0, "locks")).contains("billing");
            assertThat(run(0, "lock", "a")).contains("billing");
            assertThat(run(0, "holder", "a")).contains("billing");
            assertThat(run(0, "sessions")).contains("billing");
            run(0, "graph");
            run(0, "top");
            run(0, "stored");
            run(0, "quotas", "list");
            run(0, "users", "list");
            assertThat(run(0, "backup", folder.resolve("backup").toString())).contains("1 locks");
            assertThat(run(0, "release", "a", "--force")).contains("released the hold");
            assertThat(run(0, "history", "a")).contains("" + grant.token().value());
            run(0, "watch", "a", "--until-free");
            run(0, "sessions", "--json");
            assertThat(run(0, "end-session", program.json().findValue("id").asText()))
                    .contains("ended session");
            run(0, "finalize-upgrade");
            assertThat(run(0, "members", "list")).contains("n3").doesNotContain("no leader");
            run(0, "run", "b", "--", "true");
        }
    }

    @Test
    void aTransferSucceedsOnceAlthoughItsAnswerEndsWithTheTerm() throws Exception {
        try (LocalCluster cluster = start(OwnAddresses.REFUSE)) {
            int relay = follower(1);
            String other = LocalCluster.id(follower(2));
            forwardTo(cluster, relay);

            assertThat(run(0, "transfer", other)).startsWith(other + " is now the leader");
            assertThat(run(0, "transfer", other)).startsWith("nothing to do");
            assertThat(run(0, "transfer", LocalCluster.id(relay))).contains("is now the leader");

            forwardTo(cluster, leader);
            run(0, "status", "--json");
            long term = program.json().findValue("term").asLong();
            assertThat(run(0, "transfer")).contains("instead of " + LocalCluster.id(relay));
            assertThat(run(0, "status", "--wait", "30s")).contains(", term " + (term + 1) + ",");
        }
    }

    @Test
    void theCommandsForAllMembersReachTheLeaderAndNameWhatIsMissing() throws Exception {
        try (LocalCluster cluster = start(OwnAddresses.REFUSE)) {
            String leaderId = LocalCluster.id(leader);
            String relay = LocalCluster.id(follower(1));
            String other = LocalCluster.id(follower(2));
            WireTap toOther = forwardTo(cluster, follower(2));
            WireTap forward = forwardTo(cluster, follower(1));
            String advice = "add an address that leads to %s to --endpoints";
            // This waits until the cluster has recorded its members.
            run(0, "members", "list");

            assertThat(run(0, "status"))
                    .contains("leader: " + leaderId, "2 of 3 nodes answer", advice.formatted(other))
                    .contains("was asked through " + forward.address());
            String withLeader = forward.address() + "," + taps.get(leader).address();
            assertThat(run(0, "status", "--endpoints", withLeader)).contains("leader: " + leaderId);
            assertThat(run(6, "check", relay)).contains(advice.formatted(other));
            assertThat(run(6, "check", leaderId, "--restart")).contains(advice.formatted(leaderId));
            String both = forward.address() + "," + toOther.address();
            run(0, "check", relay, "--wait", "30s", "--endpoints", both);
            cluster.stop(follower(2));
            assertThat(run(0, "members", "remove", other)).contains(other + " is not a member");
        }
    }

    @Test
    void usersKeepTheirIdentityOverTls() throws Exception {
        run(0, "certs", "--out", folder.toString(), "node=127.0.0.1", "--client", "robot");
        environment.put("RAFT_LOCK_CA", folder.resolve("ca.pem"));
        try (LocalCluster cluster =
                start(
                        OwnAddresses.REFUSE,
                        "tls: {certificate: node.pem, key: node.key, authority: ca.pem}")) {
            forwardTo(cluster, follower(1));
            run(0, "users", "add", "robot", "--certificate", "--admin");
            run(0, "users", "add", "ops");
            Path secret = Files.writeString(folder.resolve("secret"), program.out());
            run(0, "users", "grant", "ops", "acquire", "ops/");
            run(0, "users", "grant", "ops", "inspect", "ops/");
            environment.remove("RAFT_LOCK_ADMIN_SECRET");

            String certificate = "--cert=" + folder.resolve("robot.pem");
            String key = "--key=" + folder.resolve("robot.key");
            assertThat(run(0, "users", "list", certificate, key)).contains("ops", "robot");

            environment.put("RAFT_LOCK_USER", "ops");
            environment.put("RAFT_LOCK_SECRET_FILE", secret);
            assertThat(run(0, "lock", "ops/a")).contains("is free");
            run(0, "run", "ops/a", "--", "true");
            assertThat(run(2, "users", "list")).contains("\"ops\" may not administer");

            Files.writeString(secret, "x".repeat(43));
            String direct = "--endpoints=" + cluster.clientAddress(leader);
            assertThat(run(2, "locks"))
                    .contains("authentication failed for the user \"ops\"")
                    .isEqualTo(run(2, "locks", direct));
            assertThat(run(2, "users", "list")).isEqualTo(run(2, "users", "list", direct));
            assertThat(run(2, "holder", "ops/a")).isEqualTo(run(2, "holder", "ops/a", direct));
            assertThat(run(2, "run", "ops/a", "--", "true"))
                    .isEqualTo(run(2, "run", direct, "ops/a", "--", "true"));
        }
    }

    @Test
    void aServerNameLetsTlsThroughATunnel() throws Exception {
        run(0, "certs", "--out", folder.toString(), "node=127.0.0.1,lock.example");
        environment.put("RAFT_LOCK_CA", folder.resolve("ca.pem"));
        try (LocalCluster cluster =
                start(
                        OwnAddresses.REFUSE,
                        "tls: {certificate: node.pem, key: node.key, authority: ca.pem}")) {
            WireTap forward = forwardTo(cluster, follower(1));
            run(0, "users", "add", "admin", "--admin");
            run(0, "users", "add", "ops");
            Path secret = Files.writeString(folder.resolve("secret"), program.out());
            run(0, "users", "grant", "ops", "acquire", "ops/");
            environment.remove("RAFT_LOCK_ADMIN_SECRET");
            environment.put("RAFT_LOCK_SECRET_FILE", secret);
            environment.put(
                    "RAFT_LOCK_ENDPOINTS", forward.address().replace("127.0.0.1", "localhost"));
            String user = "--user=ops";
            assertThat(run(1, "locks", user)).contains("not for localhost", "--server-name");

            environment.put("RAFT_LOCK_SERVER_NAME", "lock.example");
            run(0, "locks", user);
            run(0, "run", user, "ops/a", "--", "true");
            assertThat(run(0, "holder", user, "ops/a")).contains("is free");
            assertThat(run(0, "status", user)).contains("leader: " + LocalCluster.id(leader));

            String wrong = "--server-name=other.example";
            assertThat(run(1, "locks", user, wrong)).contains("not for other.example");
            assertThat(run(1, "status", user, wrong)).contains("not for other.example");
            assertThat(run(69, "run", user, wrong, "ops/a", "--", "true"))
                    .contains("not for other.example");
        }
    }

    @Test
    void aLeaderThatCanBeReachedIsAskedDirectly() throws Exception {
        try (LocalCluster cluster = LocalCluster.in(folder).nodes(3).start()) {
            WireTap forward = forwardTo(cluster, cluster.follower(1));
            // On a busy machine, the leader can be too slow now and then.
            for (int attempt = 0; ; attempt++) {
                String name = "name-of-attempt-" + attempt;
                run(0, "lock", name);
                if (!forward.hasSeen(name)) {
                    return;
                }
                assertThat(attempt).as("relayed attempts").isLessThan(10);
            }
        }
    }
}
