package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.Member;
import io.raftlock.protocol.Response.Membership;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands against a cluster of one node that answers, which leads. */
class MembersCommandTest {
    private static final String SECRET = "only for tests";
    @TempDir private Path folder;

    private final CapturedProgram program = new CapturedProgram();

    /** What the node answers one after the other; the last one again and again. */
    private final List<Membership> memberships = new ArrayList<>();

    private final List<Request.ChangeMembership> changes = new ArrayList<>();
    private Response answerToChange = new Response.ChangeAccepted(1);
    private volatile boolean isLeader = true;
    private ScriptedNode leader;

    /** Another member, which never answers. */
    private MemberAddresses n4;

    @BeforeEach
    void startLeader() throws IOException {
        n4 = new MemberAddresses("n4", "127.0.0.1:24104", TestPorts.unusedAddress());
        leader = new ScriptedNode(request -> Optional.of(answer(request)));
    }

    @AfterEach
    void stopLeader() {
        leader.close();
    }

    private synchronized Response answer(Request request) {
        if (request instanceof Request.Hello) {
            return new Response.Welcome(6, "n1");
        }
        if (request instanceof Request.ChangeMembership change) {
            changes.add(change);
            return answerToChange;
        }
        if (request instanceof Request.DescribeMembership) {
            return memberships.size() > 1 ? memberships.remove(0) : memberships.get(0);
        }
        return request instanceof Request.Members
                ? new Response.Members(n1().raft(), List.of(n1().raft()))
                : new Response.NodeStatus(
                        "n1",
                        isLeader ? "LEADER" : "CANDIDATE",
                        2,
                        isLeader ? "n1" : "",
                        30_000,
                        "d",
                        1,
                        2,
                        3);
    }

    private MemberAddresses n1() {
        return new MemberAddresses("n1", "127.0.0.1:24101", leader.address());
    }

    /** The node names its members from now on, or after it has named those of earlier calls. */
    private void members(long version, Member... members) {
        memberships.add(new Membership(version, List.of(members)));
    }

    private static Member member(MemberAddresses addresses, MemberState state) {
        return new Member(addresses, state);
    }

    private Member voter() {
        return member(n1(), MemberState.VOTER);
    }

    private int run(String... args) throws IOException {
        Path config = folder.resolve("node.yaml");
        Files.writeString(
                config,
                """
                node-id: n1
                admin-secret: %s
                members:
                  - {id: n1, raft: "%s", client: "%s"}
                """
                        .formatted(SECRET, n1().raft(), n1().client()));
        List<String> all = new ArrayList<>(List.of("members"));
        all.addAll(List.of(args));
        all.addAll(List.of("--config", config.toString()));
        return program.run(all.toArray(String[]::new));
    }

    @Test
    void theMembersAreListed() throws IOException {
        members(7, voter(), member(n4, MemberState.JOINING));

        assertThat(run("list")).isZero();
        assertThat(program.out().lines().map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "ID RAFT CLIENT STATE",
                        "n1 127.0.0.1:24101 " + leader.address() + " VOTER",
                        "n4 127.0.0.1:24104 " + n4.client() + " JOINING");
        assertThat(program.err()).isEmpty();
    }

    @Test
    void withoutALeaderTheListComesWithAWarning() throws IOException {
        isLeader = false;
        members(7, voter(), member(n4, MemberState.VOTER));

        assertThat(run("list")).isZero();
        assertThat(program.out()).hasLineCount(3);
        assertThat(program.err()).contains("no leader responded, so this list may be out of date");
    }

    @Test
    void programsGetTheMembersAsJson() throws IOException {
        members(7, member(n4, MemberState.AWAITED));

        assertThat(run("list", "--json")).isZero();
        assertThat(program.out())
                .isEqualToIgnoringWhitespace(
                        """
                        {
                          "version" : 7,
                          "members" : [ {
                            "id" : "n4", "raft" : "127.0.0.1:24104",
                            "client" : "%s", "state" : "AWAITED"
                          } ]
                        }
                        """
                                .formatted(n4.client()));
    }

    @Test
    void aNodeIsAddedWhileTheProgressIsShown() throws IOException {
        members(7, voter());
        members(8, voter(), member(n4, MemberState.AWAITED));
        members(9, voter(), member(n4, MemberState.JOINING));
        members(9, voter(), member(n4, MemberState.JOINING));
        members(9, voter(), member(n4, MemberState.JOINING));
        members(10, voter(), member(n4, MemberState.VOTER));

        assertThat(run("add", "n4", "--raft", n4.raft(), "--client", n4.client())).isZero();
        assertThat(changes)
                .containsExactly(
                        new Request.ChangeMembership(SECRET, new MembershipChange.Add(n4)));
        assertThat(program.out()).startsWith("n4 votes; the members are n1, n4");
        assertThat(SocketErrors.normalize(program.err()).lines())
                .containsExactly(
                        "raft-lock: start n4",
                        "raft-lock: n4 does not answer (Connection refused), so check that it is running");
    }

    @Test
    void aChangeThatIsDoneIsNotMadeAgain() throws IOException {
        members(10, voter(), member(n4, MemberState.VOTER));

        assertThat(run("add", "n4", "--raft", n4.raft(), "--client", n4.client())).isZero();
        assertThat(run("remove", "n9")).isZero();
        assertThat(run("update", "n4", "--raft", n4.raft())).isZero();
        assertThat(run("replace", "n1")).isZero();
        assertThat(changes).isEmpty();
        assertThat(program.out().lines())
                .containsExactly(
                        "nothing to do: n4 votes; the members are n1, n4",
                        "nothing to do: n9 is not a member; the members are n1, n4",
                        "nothing to do: n4 votes; the members are n1, n4",
                        "nothing to do: n1 is running and is a voter; to give it an"
                                + " empty disk, stop it first");
    }

    @Test
    void aMemberIsReplacedAtItsAddresses() throws IOException {
        members(10, voter(), member(n4, MemberState.VOTER));
        // The old list once more, as a node that lags has it.
        members(10, voter(), member(n4, MemberState.VOTER));
        members(11, voter(), member(n4, MemberState.LEAVING), member(n4, MemberState.AWAITED));
        members(13, voter(), member(n4, MemberState.VOTER));
        answerToChange = new Response.ChangeAccepted(11);

        assertThat(run("replace", "n4")).isZero();
        assertThat(changes)
                .extracting(Request.ChangeMembership::change)
                .containsExactly(new MembershipChange.Replace("n4", n4));
        assertThat(memberships).hasSize(1);
    }

    @Test
    void aMemberIsReplacedByAnotherNode() throws IOException {
        MemberAddresses n2 =
                new MemberAddresses("n2", "127.0.0.1:24102", TestPorts.unusedAddress());
        members(10, voter(), member(n2, MemberState.VOTER));
        members(11, voter(), member(n2, MemberState.LEAVING), member(n4, MemberState.VOTER));
        members(12, voter(), member(n4, MemberState.VOTER));

        String[] command = {
            "replace", "n2", "--by", "n4", "--raft", n4.raft(), "--client", n4.client()
        };
        assertThat(run(command)).isZero();
        assertThat(changes)
                .extracting(Request.ChangeMembership::change)
                .containsExactly(new MembershipChange.Replace("n2", n4));
        assertThat(program.err()).isEqualToIgnoringNewLines("raft-lock: n2 leaves");
        assertThat(program.out())
                .startsWith("n4 votes; n2 is not a member; the members are n1, n4");
    }

    @Test
    void anAddressThatIsNotGivenStays() throws IOException {
        MemberAddresses moved = new MemberAddresses("n4", n4.raft(), TestPorts.unusedAddress());
        members(10, voter(), member(n4, MemberState.VOTER));
        members(11, voter(), member(moved, MemberState.VOTER));

        assertThat(run("update", "n4", "--client", moved.client())).isZero();
        assertThat(changes)
                .extracting(Request.ChangeMembership::change)
                .containsExactly(new MembershipChange.Update(moved));
    }

    @Test
    void aRefusalIsOneSentence() throws IOException {
        members(10, voter());
        answerToChange = new Response.Refused(ErrorCode.CHANGE_REFUSED, "n1 is the last member");

        assertThat(run("remove", "n1")).isEqualTo(2);
        assertThat(program.err()).isEqualToIgnoringNewLines("raft-lock: n1 is the last member");
    }

    @Test
    void aChangeThatTakesLongerGoesOnByItself() throws IOException {
        members(10, voter(), member(n4, MemberState.LEAVING));

        assertThat(run("remove", "n4", "--wait", "1ms")).isEqualTo(8);
        assertThat(program.err())
                .isEqualToIgnoringNewLines(
                        "raft-lock: not done yet, but the cluster continues with the change: n4 leaves");
        assertThat(run("remove", "n4", "--wait", "0s")).isZero();
    }

    @Test
    void anUnknownMemberIsNamed() throws IOException {
        members(10, voter());

        assertThat(run("replace", "n9")).isEqualTo(2);
        assertThat(run("update", "n9", "--raft", n4.raft())).isEqualTo(2);
        assertThat(program.err().lines())
                .hasSize(2)
                .containsOnly("raft-lock: there is no member \"n9\": expected one of n1");
    }

    @Test
    void withoutASecretNothingIsAsked() throws IOException {
        assertThat(program.run("members", "remove", "n1", "--endpoints", leader.address()))
                .isEqualTo(2);
        Path config = folder.resolve("bare.yaml");
        Files.writeString(config, "node-id: n1\n");
        assertThat(program.run("members", "remove", "n1", "--config", config.toString()))
                .isEqualTo(2);
        assertThat(program.err())
                .contains("RAFT_LOCK_ADMIN_SECRET", "bare.yaml has no \"admin-secret\"");
        assertThat(changes).isEmpty();
    }

    @Test
    void whatNoMemberCanHaveIsNamed() throws IOException {
        members(10, voter());

        assertThat(run("add", "n 4", "--raft", n4.raft(), "--client", n4.client())).isEqualTo(2);
        assertThat(run("add", "n4", "--raft", "0.0.0.0:1", "--client", n4.client())).isEqualTo(2);
        assertThat(program.err().lines())
                .hasSize(2)
                .anyMatch(line -> line.startsWith("raft-lock: id: found \"n 4\", expected"))
                .anyMatch(line -> line.startsWith("raft-lock: raft: found 0.0.0.0:1, expected"));
        assertThat(changes).isEmpty();
    }

    @Test
    void incompleteAddressesAreNamed() throws IOException {
        assertThat(run("add", "n4", "--raft", n4.raft())).isEqualTo(2);
        assertThat(program.err()).contains("Missing required argument(s): --client=HOST:PORT");
        assertThat(run("replace", "n1", "--by", "n4")).isEqualTo(2);
        assertThat(run("update", "n1")).isEqualTo(2);
        assertThat(changes).isEmpty();
    }
}
