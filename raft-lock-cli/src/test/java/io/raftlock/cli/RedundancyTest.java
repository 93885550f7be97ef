package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.Member;
import io.raftlock.protocol.Response.Members;
import io.raftlock.protocol.Response.Membership;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class RedundancyTest {
    @Test
    void allThatKeepUpCanSpareOne() {
        StatusReport report = report(up(1, 50), up(2, 50), up(3, 50));
        assertThat(whyUnsafe(report, report, 2)).isEmpty();
    }

    @Test
    void aNodeThatLagsHasNotCaughtUp() {
        StatusReport before = report(up(1, 50), up(2, 20), up(3, 50));
        StatusReport now = report(up(1, 60), up(2, 49), up(3, 60));
        assertThat(whyUnsafe(before, now, 2)).hasValue("n2 has applied 49 of 50 entries");
    }

    @Test
    void theCurrentIndexCountsAndNotThatOfTheDigest() {
        NodeAnswer.Up old = (NodeAnswer.Up) up(2, 20);
        NodeAnswer current =
                new NodeAnswer.Up(
                        old.endpoint(),
                        old.status(),
                        old.members(),
                        old.membership(),
                        old.view(),
                        old.info(),
                        Optional.of(new Response.Progress("", 0, List.of(), 50)));
        StatusReport report = report(up(1, 50), current, up(3, 50));
        assertThat(whyUnsafe(report, report, 2)).isEmpty();
    }

    @Test
    void whatCameSinceDoesNotCount() {
        StatusReport before = report(up(1, 50), up(2, 20), up(3, 50));
        StatusReport now = report(up(1, 60), up(2, 50), up(3, 55));
        assertThat(whyUnsafe(before, now, 2)).isEmpty();
    }

    @Test
    void withOneOfThreeDownNoOtherMayStop() {
        StatusReport report = report(up(1, 50), up(2, 50), down(3));
        assertThat(whyUnsafe(report, report, 2))
                .hasValue(
                        "the loss of one more node would cost the majority: n3 does not answer"
                                + " (refused)");
    }

    @Test
    void twoHealthyNodesAreTooFew() {
        StatusReport report = report(up(1, 50), up(2, 50));
        assertThat(whyUnsafe(report, report, 2).orElseThrow())
                .endsWith("the majority: the cluster has only 2 members, so add another");
    }

    @Test
    void withOneOfFiveDownAnotherMayStop() {
        StatusReport four = report(up(1, 50), up(2, 50), down(3), up(4, 50), up(5, 50));
        assertThat(whyUnsafe(four, four, 2)).isEmpty();
        StatusReport three = report(up(1, 50), up(2, 50), down(3), down(4), up(5, 50));
        assertThat(whyUnsafe(three, three, 2)).isPresent();
    }

    @Test
    void membersThatWereNotAskedMayBeDown() {
        List<String> members = IntStream.rangeClosed(1, 3).mapToObj(RedundancyTest::raft).toList();
        StatusReport report = report(up(1, 50, members), up(2, 50, members));
        assertThat(whyUnsafe(report, report, 2)).get().asString().contains("1 members were not");
    }

    @Test
    void theLogOfAStrangerDoesNotCount() {
        List<String> members = IntStream.rangeClosed(1, 3).mapToObj(RedundancyTest::raft).toList();
        StatusReport report = report(up(1, 50, members), up(2, 50), up(3, 50), up(4, 900));
        assertThat(whyUnsafe(report, report, 2)).isEmpty();
        assertThat(whyUnsafe(report, report, 4)).hasValue("n4 is not a member");
    }

    @Test
    void aMemberThatIsBeingAddedCountsButHasNoVote() {
        List<Member> members = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            members.add(member(number, number == 3 ? MemberState.JOINING : MemberState.VOTER));
        }
        StatusReport report = report(upWith(1, members), upWith(2, members), upWith(3, members));
        assertThat(whyUnsafe(report, report, 3)).hasValue("n3 is JOINING");
        assertThat(whyUnsafe(report, report, 2))
                .hasValue("the loss of one more node would cost the majority: n3 is JOINING");
    }

    private static Member member(int number, MemberState state) {
        return new Member(
                new MemberAddresses(
                        "n" + number, raft(number), endpoint(number).address().toString()),
                state);
    }

    private static NodeAnswer upWith(int number, List<Member> members) {
        NodeAnswer.Up up = (NodeAnswer.Up) up(number, 50);
        return new NodeAnswer.Up(
                up.endpoint(),
                up.status(),
                Optional.empty(),
                Optional.of(new Membership(5, members)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void aClusterOfOneHasNoNextNode() {
        StatusReport report = report(up(1, 50));
        assertThat(whyUnsafe(report, report, 1)).isEmpty();
    }

    @Test
    void withoutALeaderNothingIsKnown() {
        StatusReport report = report(up(2, 50), up(3, 50), down(1));
        assertThat(whyUnsafe(report, report, 2)).hasValue("there is no leader: n1 (refused)");
    }

    private static Optional<String> whyUnsafe(StatusReport before, StatusReport now, int node) {
        NodeAnswer asked =
                now.answers().stream()
                        .filter(answer -> answer.name().equals("n" + node))
                        .findFirst()
                        .orElseThrow();
        return new Redundancy(before, now).whyUnsafe(asked);
    }

    private static StatusReport report(NodeAnswer... answers) {
        return new StatusReport(Stream.of(answers).toList());
    }

    private static NodeAnswer up(int number, long applied) {
        return up(number, applied, List.of());
    }

    private static NodeAnswer up(int number, long applied, List<String> members) {
        String role = number == 1 ? "LEADER" : "FOLLOWER";
        return new NodeAnswer.Up(
                endpoint(number),
                new NodeStatus("n" + number, role, 3, "n1", applied, "aa", 0, 0, 0),
                members.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Members(raft(number), members)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static NodeAnswer down(int number) {
        return new NodeAnswer.Down(endpoint(number), "refused");
    }

    private static Endpoint endpoint(int number) {
        return new Endpoint(
                "n" + number, HostPort.parse("10.0.0." + number + ":7401"), raft(number));
    }

    private static String raft(int number) {
        return "10.0.0." + number + ":7101";
    }
}
