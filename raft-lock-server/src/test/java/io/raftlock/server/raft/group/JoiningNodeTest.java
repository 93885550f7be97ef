package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.membership.JoinProgress;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A node that follows its leader, but does not get the snapshot that it needs. */
@Tag("slow")
class JoiningNodeTest {
    @AutoClose private final LogLines log = new LogLines(JoinProgress.class);
    @AutoClose private TestGroup group;
    private RaftGroup newcomer;

    @BeforeEach
    void addANodeThatGetsNoSnapshot(@TempDir Path root) throws Exception {
        group = new TestGroup(root, 2);
        group.spares.add("n2");
        RaftGroup leader = group.start("n1");
        group.perform(new Command.RaiseFormat(Formats.NEWEST));
        TestGroup.await(
                () -> leader.read(LockStateMachine::membership).isKnown(), "the members are known");
        // The second snapshot truncates the log.
        for (String user : new String[] {"ops", "billing"}) {
            group.perform(new Command.ChangeUser(new UserChange.Add(user, "")));
            assertThat(group.takeSnapshot("n1")).isTrue();
        }
        group.faults =
                (from, to, message) ->
                        message == RaftMessage.GET_FILE_REQUEST
                                ? LinkFaults.Fate.LOST
                                : LinkFaults.Fate.DELIVERED;
        FutureTask<RaftGroup> start =
                new FutureTask<>(() -> group.startAsItIs("n2", group.node("n2", Formats.NEWEST)));
        new Thread(start, "start n2").start();
        TestGroup.await(() -> isAdded(leader, group.members.get(1)), "n2 is added");
        newcomer = start.get(Patience.SECONDS, TimeUnit.SECONDS);
        TestGroup.await(() -> newcomer.leadership().leaderId().equals("n1"), "n2 follows n1");
    }

    private static boolean isAdded(RaftGroup leader, Member member) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        leader.changeMembership(
                new MembershipChange.Add(
                        new MemberAddresses(
                                member.id(), member.raftAddress(), member.clientAddress())),
                response::complete);
        return response.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join()
                instanceof Response.ChangeAccepted;
    }

    @Test
    void bothNodesLogTheReasonAndTheNewcomerPermitsNothingUntilItHasTheState() {
        TestGroup.await(() -> log.lines().size() == 2, "two warnings");

        // Each node logs at most once a minute.
        assertThat(log.lines())
                .allSatisfy(
                        line ->
                                assertThat(line)
                                        .startsWith("The join of n2 has made no progress")
                                        .contains("snapshot"));
        assertThat(newcomer.isCaughtUp()).isFalse();
        assertThat(newcomer.permits(state -> true)).isFalse();

        group.faults = LinkFaults.NONE;

        TestGroup.await(newcomer::isCaughtUp, "n2 catches up");
        assertThat(newcomer.<Boolean>read(state -> state.access().isOn())).isTrue();
        assertThat(newcomer.permits(state -> true)).isTrue();
    }
}
