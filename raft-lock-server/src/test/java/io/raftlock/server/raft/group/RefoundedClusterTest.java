package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Folders;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.SavedState;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** One node founds a new cluster from what is left of a lost one. */
class RefoundedClusterTest {
    @TempDir private Path directory;

    @Test
    void theLastSurvivorLeadsANewClusterWithoutTheSessionsOfBefore() throws Exception {
        try (TestGroup group = TestGroup.started(directory, 3)) {
            SessionId session = group.openSession();
            group.perform(TestGroup.acquire(session, 1, "a"));
            assertThat(group.takeSnapshot("n1")).isTrue();
            group.perform(TestGroup.acquire(session, 2, "b"));
            group.awaitEqualStates();
            String digest = TestGroup.digest(group.nodes.get("n1"));
            group.haltAll();
            Path data = group.data("n1");
            Map<String, Long> files = StoredFiles.checksums(data);

            long base;
            try (Founder founder = Founder.open(config(group))) {
                assertThat(founder.hasData()).isTrue();
                SavedState saved = founder.read();
                assertThat(StateDigest.of(saved.state())).isEqualTo(digest);
                assertThat(saved.lastIndex()).isGreaterThanOrEqualTo(saved.state().appliedIndex());
                assertThat(saved.lastTerm()).isPositive();
                assertThat(saved.damage()).isEmpty();
                assertThat(StoredFiles.checksums(data)).isEqualTo(files);
                base =
                        FirstState.epochBase(
                                saved.lastWritten(),
                                saved.state().highestToken(),
                                Instant.now(),
                                OptionalLong.empty());
                assertThat(
                                founder.found(
                                        saved.state(),
                                        founder.lineage(saved.state()),
                                        base,
                                        founder.graceMillis(saved.state())))
                        .contains(data.resolve("replaced-1"));
            }
            group.start("n1");
            checkFounded(group, base);
            group.halt("n1");
            group.start("n1");
            checkFounded(group, base);

            startEmpty(group, "n3");
            TestGroup.await(() -> voters(group).size() == 2, "n3 is added while n2 is missing");
            TestGroup.await(
                    () ->
                            new ClusterHealth(group.leader().view().members())
                                    .warnings()
                                    .equals(
                                            List.of(
                                                    "failure tolerance is 0 instead of 1 (n2 has not joined yet)")),
                    "the leader knows that n2 is missing");
            startEmpty(group, "n2");
            TestGroup.await(() -> voters(group).size() == 3, "all others are added");
            group.awaitEqualStates();
            assertThat(group.fatal).isEmpty();
        }
    }

    private static void startEmpty(TestGroup group, String id) throws IOException {
        Folders.empty(group.data(id));
        new Thread(
                        () -> {
                            try {
                                group.startAsItIs(id, group.node(id, Formats.NEWEST));
                            } catch (NodeStartException refused) {
                                group.fatal.add(id + ": " + refused.getMessage());
                            }
                        },
                        "start " + id)
                .start();
    }

    private static List<MemberRecord> voters(TestGroup group) {
        return group.leader().read(LockStateMachine::membership).voters();
    }

    private static void checkFounded(TestGroup group, long base) {
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, 2), 10_000, new ClientMetadata("test", "here", 1));
        TestGroup.await(
                () -> group.perform(open) instanceof Outcome.SessionOpened,
                "the grace period is over");
        assertThat(group.openSession().value()).isGreaterThan(base);
        RaftGroup node = group.leader();
        assertThat(node.memberAddresses()).hasSize(1);
        assertThat(node.read(LockStateMachine::snapshot).epochBase()).isEqualTo(base);
        assertThat(node.read(LockStateMachine::snapshot).graceEndMillis())
                .isGreaterThanOrEqualTo(10_000);
        Membership members = node.read(LockStateMachine::membership);
        assertThat(members.isKnown()).isTrue();
        assertThat(members.voters()).extracting(MemberRecord::id).containsExactly("n1");
        assertThat(members.steps())
                .allSatisfy(
                        step -> assertThat(((MembershipStep.Add) step).member().disk()).isEmpty())
                .hasSize(2);
    }

    private NodeConfig config(TestGroup group) throws IOException {
        StringBuilder yaml = new StringBuilder("node-id: n1\ncluster: " + group.cluster + "\n");
        yaml.append("data-dir: ").append(group.data("n1")).append("\nmembers:\n");
        for (Member member : group.members) {
            yaml.append("  - id: ").append(member.id()).append("\n    raft: ");
            yaml.append(member.raftAddress()).append("\n    client: ");
            yaml.append(member.clientAddress()).append("\n");
        }
        return ConfigLoader.load(Files.writeString(directory.resolve("n1.yaml"), yaml));
    }
}
