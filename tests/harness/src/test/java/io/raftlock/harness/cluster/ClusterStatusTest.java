package io.raftlock.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Test;

import java.util.List;

class ClusterStatusTest {
    private static final NodeStatus STALE = node("n1", "LEADER", 3, "n1", 10);
    private static final NodeStatus LEADER = node("n2", "LEADER", 4, "n2", 11);
    private static final NodeStatus FOLLOWER = node("n3", "FOLLOWER", 4, "n2", 11);

    @Test
    void ofTwoLeadersTheOneOfTheHigherTermCounts() {
        ClusterStatus status = new ClusterStatus(3, List.of(STALE, LEADER, FOLLOWER));
        assertThat(status.leader()).contains(LEADER);
        assertThat(status.hasOneLeader()).isFalse();
        assertThat(status.isInSync()).isFalse();
    }

    @Test
    void aNodeThatDoesNotAnswerAgreesToNothing() {
        ClusterStatus all = new ClusterStatus(2, List.of(LEADER, FOLLOWER));
        assertThat(all.hasOneLeader()).isTrue();
        assertThat(all.isInSync()).isTrue();
        ClusterStatus oneMissing = new ClusterStatus(3, List.of(LEADER, FOLLOWER));
        assertThat(oneMissing.hasOneLeader()).isFalse();
        assertThat(oneMissing.isInSync()).isFalse();
    }

    private static NodeStatus node(String id, String role, long term, String leader, long applied) {
        return new NodeStatus(id, role, term, leader, applied, "digest", 0, 0, 0);
    }
}
