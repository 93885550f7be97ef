package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class StatusReportTest {
    private static final Endpoint N1 =
            new Endpoint("n1", new HostPort("127.0.0.1", 7401), "10.0.0.1:7101");
    private static final Endpoint N2 =
            new Endpoint("n2", new HostPort("127.0.0.1", 7402), "10.0.0.2:7101");
    private static final Endpoint N3 =
            new Endpoint("n3", new HostPort("10.0.0.3", 7403), "10.0.0.3:7101");

    @Test
    void columnsAreAlignedAndUnreachableNodesNamed() {
        StatusReport report =
                report(
                        up(N1, "FOLLOWER", 12, "n2", 8_001, "00ff", 3),
                        up(N2, "LEADER", 12, "n2", 12_345, "a1b2", 40),
                        new NodeAnswer.Down(N3, "no answer within 2000 ms"));

        assertThat(StatusText.render(report))
                .containsExactly(
                        "NODE  ADDRESS         ROLE      TERM  LEADER  APPLIED  DIGEST  SESSIONS"
                                + "  HOLDS  WAITERS  VERSION  STARTED",
                        "n1    127.0.0.1:7401  FOLLOWER    12  n2         8001  00ff           3"
                                + "      2        1  -        -",
                        "n2    127.0.0.1:7402  LEADER      12  n2        12345  a1b2          40"
                                + "      2        1  -        -",
                        "n3    10.0.0.3:7403   UNREACHABLE: no answer within 2000 ms",
                        "leader: n2, term 12, 2 of 3 nodes answer");
    }

    @Test
    void aNodeWithoutNameIsCalledByItsAddress() {
        NodeAnswer down = new NodeAnswer.Down(new Endpoint(N1.address()), "unknown host");

        assertThat(StatusText.render(report(down)).get(1))
                .isEqualTo("?     127.0.0.1:7401  UNREACHABLE: unknown host");
    }

    @Test
    void nobodyLeadsWhereNobodySaysSo() {
        StatusReport report =
                report(
                        up(N1, "FOLLOWER", 3, "", 5, "aa", 0),
                        up(N2, "CANDIDATE", 3, "", 5, "aa", 0));

        assertThat(report.leader()).isEmpty();
        assertThat(StatusText.render(report)).last().isEqualTo("no leader, 2 of 2 nodes answer");
    }

    @Test
    void aLeaderOfAnOlderTermIsNone() {
        StatusReport report =
                report(
                        up(N1, "LEADER", 3, "n1", 5, "aa", 0),
                        up(N2, "CANDIDATE", 4, "", 5, "aa", 0));

        assertThat(report.leader()).isEmpty();
    }

    @Test
    void aLeaderThatHasYetToApplyItsLogIsNone() {
        StatusReport report = report(up(N1, "LEADER", 3, "", 5, "aa", 0));

        assertThat(report.leader()).isEmpty();
    }

    @Test
    void ofTwoThatSaySoTheOneWithTheHigherTermLeads() {
        StatusReport report =
                report(
                        up(N1, "LEADER", 3, "n1", 5, "aa", 0),
                        up(N2, "LEADER", 4, "n2", 5, "aa", 0));

        assertThat(report.leader()).map(Leader::id).contains("n2");
    }

    @Test
    void differentStatesAtOneIndexAreReported() {
        StatusReport report =
                report(
                        up(N1, "LEADER", 3, "n1", 5, "aa", 0),
                        up(N2, "FOLLOWER", 3, "n1", 5, "bb", 0),
                        up(N3, "FOLLOWER", 3, "n1", 4, "cc", 0));

        assertThat(report.replicaDifferences())
                .containsExactly("replicas differ at index 5: [n1, n2]");
        assertThat(StatusText.render(report))
                .last()
                .isEqualTo("replicas differ at index 5: [n1, n2]");
    }

    @Test
    void programsGetTheSameAsJson() {
        StatusReport report =
                report(
                        up(N1, "LEADER", 12, "n1", 7, "a1", 3),
                        new NodeAnswer.Down(N2, "connection refused"));

        assertThat(JsonText.indented(StatusJson.render(report, Map.of())))
                .isEqualToIgnoringWhitespace(
                        """
                        {
                          "leader" : "n1",
                          "nodes" : [ {
                            "address" : "127.0.0.1:7401", "reachable" : true, "id" : "n1",
                            "role" : "LEADER", "term" : 12, "leader" : "n1", "appliedIndex" : 7,
                            "digest" : "a1", "sessions" : 3, "holds" : 2, "waiters" : 1
                          }, {
                            "address" : "127.0.0.1:7402", "reachable" : false, "id" : "n2",
                            "problem" : "connection refused"
                          } ],
                          "members" : [ ],
                          "differences" : [ ],
                          "canGrant" : null
                        }
                        """);
    }

    @Test
    void aFollowerAskedAloneNamesTheLeaderThatItFollows() {
        StatusReport report = report(up(N2, "FOLLOWER", 3, "n3", 5, "aa", 0));

        assertThat(report.leader()).contains(new Leader("n3", 3, "n2"));
        assertThat(StatusText.render(report))
                .last()
                .isEqualTo("leader: n3, term 3 (says n2), 1 of 1 nodes answer");
    }

    @Test
    void aFollowerIsNotBelievedAboutANodeThatWasAskedAndSaysNothing() {
        NodeAnswer follower = up(N2, "FOLLOWER", 3, "n3", 5, "aa", 0);
        NodeAnswer nameless = new NodeAnswer.Down(new Endpoint(N3.address()), "connection refused");

        assertThat(report(follower, new NodeAnswer.Down(N3, "connection refused")).leader())
                .isEmpty();
        assertThat(report(follower, nameless).leader()).isEmpty();
        assertThat(report(follower, up(N3, "FOLLOWER", 3, "n3", 5, "aa", 0)).leader()).isEmpty();
        assertThat(report(follower, up(N1, "CANDIDATE", 4, "", 5, "aa", 0)).leader()).isEmpty();
    }

    @Test
    void theLogOfTheLeaderSaysWhoIsAMember() {
        List<String> members = List.of("10.0.0.1:7101", "10.0.0.9:7101");
        StatusReport report =
                report(
                        up(N1, "LEADER", 3, "n1", 5, "aa", members),
                        // A new node knows nothing but its configuration.
                        up(N2, "FOLLOWER", 0, "", 0, "00", List.of("10.0.0.2:7101")),
                        new NodeAnswer.Down(N3, "connection refused"));

        assertThat(StatusText.render(report).subList(1, 7))
                .containsExactly(
                        "n1    127.0.0.1:7401  LEADER         3  n1            5  aa             0"
                                + "      2        1  -        -",
                        "n2    127.0.0.1:7402  NON-MEMBER     0  -             0  00             0"
                                + "      2        1  -        -",
                        "n3    10.0.0.3:7403   NON-MEMBER, UNREACHABLE: connection refused",
                        "leader: n1, term 3, 2 of 3 nodes answer, 2 are not members",
                        "n2 is not a member: the log has none at 10.0.0.2:7101",
                        "n3 is not a member: the log has none at 10.0.0.3:7101");
        assertThat(StatusText.render(report))
                .last()
                .isEqualTo(
                        "the log has a member at 10.0.0.9:7101, which is missing from the configuration");
        assertThat(JsonText.indented(StatusJson.render(report, Map.of())))
                .contains("\"member\" : true", "\"member\" : false")
                .contains("\"members\" : [ \"10.0.0.1:7101\", \"10.0.0.9:7101\" ]");
    }

    @Test
    void aNodeThatWaitsToBeAddedIsShownWithTheCommandForIt() {
        StatusReport report =
                report(
                        withMembers(up(N1, "LEADER", 3, "n1", 5, "aa", 0)),
                        withMembers(up(N2, "FOLLOWER", 3, "n1", 4, "ab", 0)),
                        up(N3, "UNINITIALIZED", 0, "", 0, "00", 0));

        assertThat(StatusText.render(report))
                .contains(
                        "n2    127.0.0.1:7402  JOINING     3  n1            4  ab             0"
                                + "      2        1  -        -",
                        "n3    10.0.0.3:7403   WAITING     0  -             0  00             0"
                                + "      2        1  -        -",
                        "n3 is waiting to be added: raft-lock members add n3 --raft"
                                + " 10.0.0.3:7101 --client 10.0.0.3:7403");
        assertThat(JsonText.indented(StatusJson.render(report, Map.of())))
                .contains("\"state\" : \"JOINING\"");
    }

    @Test
    void withoutALeaderAMovedMemberIsPointedToRecover() {
        Endpoint moved = new Endpoint(N1.name(), N3.address(), N3.raftAddress());

        assertThat(
                        StatusText.render(
                                report(withMembers(up(moved, "UNINITIALIZED", 0, "", 0, "00", 0)))))
                .anySatisfy(line -> assertThat(line).contains("n1 has moved", "raft-lock recover"));
    }

    private static NodeAnswer withMembers(NodeAnswer answer) {
        NodeAnswer.Up up = (NodeAnswer.Up) answer;
        return new NodeAnswer.Up(
                up.endpoint(),
                up.status(),
                Optional.empty(),
                Optional.of(
                        new Response.Membership(
                                4,
                                List.of(
                                        member(N1, MemberState.VOTER),
                                        member(N2, MemberState.JOINING)))),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Response.Member member(Endpoint node, MemberState state) {
        return new Response.Member(
                new MemberAddresses(node.name(), node.raftAddress(), node.address().toString()),
                state);
    }

    @Test
    void whileNobodyLeadsEachNodeSpeaksForItself() {
        List<String> members = List.of("10.0.0.1:7101", "10.0.0.9:7101");
        StatusReport report =
                report(
                        up(N1, "FOLLOWER", 3, "", 5, "aa", members),
                        up(N2, "FOLLOWER", 3, "", 5, "aa", members),
                        up(N3, "FOLLOWER", 3, "", 5, "aa", 0));

        assertThat(report.membership().nonMembers()).containsExactly(report.answers().get(1));
        assertThat(report.membership().includes(report.answers().get(2))).isEmpty();
    }

    private static StatusReport report(NodeAnswer... answers) {
        return new StatusReport(List.of(answers));
    }

    private static NodeAnswer up(
            Endpoint endpoint,
            String role,
            long term,
            String leader,
            long applied,
            String digest,
            List<String> members) {
        NodeAnswer.Up without =
                (NodeAnswer.Up) up(endpoint, role, term, leader, applied, digest, 0);
        return new NodeAnswer.Up(
                endpoint,
                without.status(),
                Optional.of(new Response.Members(endpoint.raftAddress(), members)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static NodeAnswer up(
            Endpoint endpoint,
            String role,
            long term,
            String leader,
            long applied,
            String digest,
            int sessions) {
        return new NodeAnswer.Up(
                endpoint,
                new NodeStatus(
                        endpoint.name(), role, term, leader, applied, digest, sessions, 2, 1),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void aReducedFailureToleranceIsShownAsTheLeaderSeesIt() {
        NodeAnswer.Up leader = (NodeAnswer.Up) up(N1, "LEADER", 3, "n1", 5, "aa", 0);
        Response.ClusterView view =
                new Response.ClusterView(
                        "id",
                        List.of(
                                new Response.MemberView(member(N1, MemberState.VOTER), true, ""),
                                new Response.MemberView(
                                        member(N2, MemberState.VOTER), true, "127.0.0.1:9"),
                                new Response.MemberView(member(N3, MemberState.VOTER), false, "")));
        StatusReport report =
                report(
                        new NodeAnswer.Up(
                                N1,
                                leader.status(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(view),
                                Optional.empty(),
                                Optional.of(new Response.Progress("", 0, List.of(), 5))));
        assertThat(StatusText.render(report))
                .contains("degraded: failure tolerance is 0 instead of 1 (n3 is unreachable)")
                .last()
                .asString()
                .startsWith("degraded: n2 has the client address 127.0.0.1:9");
        assertThat(StatusJson.render(report, Map.of()).get("configuredFailureTolerance").asInt())
                .isOne();
    }

    @Test
    void aMemberBehindALoadBalancerIsNotTakenForOneAtAnotherAddress() {
        NodeAnswer.Up leader = (NodeAnswer.Up) withMembers(up(N1, "LEADER", 3, "n1", 5, "aa", 0));
        Response.Members ofAnother = new Response.Members(N2.raftAddress(), List.of());
        StatusReport report =
                report(
                        new NodeAnswer.Up(
                                N3,
                                leader.status(),
                                Optional.of(ofAnother),
                                leader.membership(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()));
        assertThat(report.membership().differences()).isEmpty();
    }
}
