package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

/** The commands against n1, which was restored and awaits n2, and n2, which never stopped. */
class SplitClusterTest {
    private final CapturedProgram program =
            new CapturedProgram().with("RAFT_LOCK_ADMIN_SECRET", "only for tests");

    @AutoClose
    private final ScriptedNode n1 = new ScriptedNode(request -> Optional.of(answer("n1", request)));

    @AutoClose
    private final ScriptedNode n2 = new ScriptedNode(request -> Optional.of(answer("n2", request)));

    private volatile List<String> roles = List.of("LEADER", "LEADER");
    private volatile boolean isSplit = true;

    private Response answer(String id, Request request) {
        boolean isFirst = id.equals("n1");
        boolean isRestored = isFirst && isSplit;
        String role = roles.get(isFirst ? 0 : 1);
        if (request instanceof Request.Hello) {
            return new Response.Welcome(6, id);
        }
        if (request instanceof Request.DescribeCluster) {
            return new Response.ClusterView(isRestored ? "new" : "old", List.of());
        }
        if (request instanceof Request.Members) {
            return new Response.Members(
                    id + ":1", isRestored ? List.of("n1:1") : List.of("n1:1", "n2:1"));
        }
        if (request instanceof Request.DescribeMembership) {
            return new Response.Membership(
                    7,
                    List.of(
                            member("n1", n1, MemberState.VOTER),
                            member(
                                    "n2",
                                    n2,
                                    isRestored ? MemberState.AWAITED : MemberState.VOTER)));
        }
        return new Response.NodeStatus(
                id,
                role,
                isFirst ? 2 : 3,
                role.equals("LEADER") ? id : "",
                9,
                isRestored ? "aa" : "bb",
                0,
                0,
                0);
    }

    private static Response.Member member(String id, ScriptedNode node, MemberState state) {
        return new Response.Member(new MemberAddresses(id, id + ":1", node.address()), state);
    }

    @ParameterizedTest
    @CsvSource({"LEADER, LEADER", "LEADER, FOLLOWER", "FOLLOWER, LEADER", "FOLLOWER, CANDIDATE"})
    void statusFindsBothClustersThroughEitherNode(String first, String second) {
        roles = List.of(first, second);
        assertThat(program.run("status", "--endpoints", n1.address())).isEqualTo(5);
        assertThat(program.run("status", "--endpoints", n2.address())).isEqualTo(5);
        assertThat(program.out())
                .contains(
                        "2 clusters, 2 of 2 nodes answer",
                        "n1 at " + n1.address(),
                        "n2 at " + n2.address(),
                        "stop the nodes of all but one")
                .doesNotContain("replicas differ");
    }

    @Test
    void aDeposedLeaderIsNotASecondCluster() {
        isSplit = false;
        assertThat(program.run("status", "--endpoints", n1.address())).isZero();
    }

    @Test
    void programsGetTheClustersAsJson() throws Exception {
        assertThat(program.run("status", "--json", "--endpoints", n1.address())).isEqualTo(5);
        assertThat(program.json().get("leader").isNull()).isTrue();
        assertThat(program.json().findValuesAsText("clusterId")).containsExactly("new", "old");
        assertThat(program.json().get("clusters").toString())
                .isEqualTo(
                        "[{\"id\":\"new\",\"nodes\":[\"n1\"]},{\"id\":\"old\",\"nodes\":[\"n2\"]}]");
    }

    @Test
    void checkAndMembersRefuseToPickOneOfThem() {
        assertThat(program.run("check", "n1", "--endpoints", n1.address())).isEqualTo(6);
        assertThat(program.run("members", "list", "--endpoints", n1.address())).isEqualTo(2);
        assertThat(program.run("members", "remove", "n2", "--endpoints", n1.address()))
                .isEqualTo(2);
        assertThat(program.err().lines())
                .hasSize(3)
                .allMatch(line -> line.contains("2 different clusters"));
    }
}
