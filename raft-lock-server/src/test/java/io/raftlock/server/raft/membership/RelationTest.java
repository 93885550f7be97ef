package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.membership.Enrollment.State;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

class RelationTest {
    private static final Introduction OLD = node("n2", "old", 0, "n1@a:1", "n2@a:2", "n3@a:3");
    private static final Introduction RESTORED = node("n1", "new", 7, "n1@a:1");

    @Test
    void aRestoredClusterSucceedsTheOneWhoseMemberItsNodeWas() {
        assertThat(Relation.of(OLD, RESTORED)).isEqualTo(Relation.SUCCESSOR);
        assertThat(Relation.of(RESTORED, OLD)).isEqualTo(Relation.PREDECESSOR);
    }

    @Test
    void aRestoredClusterOnAnotherMachineSucceedsThoseThatItAwaits() {
        Introduction moved = node("n1", "new", 7, "n1@b:1", "n2@a:2");
        assertThat(Relation.of(OLD, moved)).isEqualTo(Relation.SUCCESSOR);
    }

    @Test
    void aClusterWithTheSameNameAndOtherAddressesEndsNobody() {
        Introduction staging = node("n1", "new", 7, "n1@b:1", "n2@b:2", "n3@b:3");
        assertThat(Relation.of(OLD, staging)).isEqualTo(Relation.NONE);
        assertThat(Relation.of(staging, OLD)).isEqualTo(Relation.NONE);
    }

    @Test
    void aMemberOfTheSameClusterThatKnowsAHigherEpochIsNoSuccessor() {
        assertThat(Relation.of(RESTORED, node("n2", "new", 9, "n1@a:1", "n2@a:2")))
                .isEqualTo(Relation.NONE);
    }

    @Test
    void aNodeThatHasJustEndedStillCountsAsAPredecessorButEndsNobody() {
        assertThat(Relation.of(RESTORED, superseded(OLD))).isEqualTo(Relation.PREDECESSOR);
        assertThat(Relation.of(OLD, superseded(RESTORED))).isEqualTo(Relation.NONE);
    }

    @Test
    void theOriginIsSavedAndABootstrappedClusterWritesWhatOlderVersionsDid() {
        assertThat(Introduction.parse(RESTORED.text())).isEqualTo(RESTORED);
        assertThat(OLD.text()).doesNotContain("epoch");
    }

    private static Introduction superseded(Introduction node) {
        Enrollment its = node.enrollment();
        return new Introduction(
                "c",
                node.nodeId(),
                false,
                its.withState(State.SUPERSEDED, its.cluster(), its.members()));
    }

    /** Members are given as id@address. */
    private static Introduction node(String id, String cluster, long epoch, String... members) {
        Enrollment enrollment =
                new Enrollment(
                        State.MEMBER,
                        "disk",
                        cluster,
                        1,
                        Arrays.stream(members)
                                .map(member -> member.split("@", 2))
                                .map(
                                        parts ->
                                                new MemberRecord(
                                                        parts[0], "disk", 0, parts[1], "c:1"))
                                .toList(),
                        new Origin(epoch, epoch == 0 ? 0 : 10_000, epoch / 2, List.of()));
        return new Introduction("c", id, false, enrollment);
    }
}
