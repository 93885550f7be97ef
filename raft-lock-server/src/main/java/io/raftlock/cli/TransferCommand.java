package io.raftlock.cli;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Optional;

/** Transfers leadership, and waits until the successor leads. */
@Command(
        name = "transfer",
        description = {
            "Transfers leadership to another member.",
            "Sessions and locks are not affected."
        },
        footer = {"  raft-lock transfer", "  raft-lock transfer n2"},
        mixinStandardHelpOptions = true)
final class TransferCommand extends LeaderCommand {
    private static final int MAX_POLLS = 100;
    private static final int MAX_POLLS_FOR_SUCCESSOR = 50;
    private static final long POLL_MILLIS = 100;

    @Parameters(
            paramLabel = "ID",
            arity = "0..1",
            description =
                    "The member that should become the leader. Default: the current leader"
                            + " chooses.")
    private String successor = "";

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        String secret = cluster.adminSecret();
        Request transfer =
                new Request.TransferLeadership(
                        secret,
                        requireMaxBytes("ID", successor, ProtocolLimits.MAX_METADATA_BYTES));
        Optional<String> oldLeaderFromMembership = leaderFromMembership(leader, secret);
        String oldLeader =
                oldLeaderFromMembership.isPresent()
                        ? oldLeaderFromMembership.get()
                        : leaderFromStatus(leader);
        if (oldLeader.equals(successor)) {
            print("unchanged", oldLeader, "nothing to do: " + oldLeader + " is already the leader");
            return ExitCode.OK;
        }
        // The response arrives once the successor is the leader. A relay ends before that, with the
        // term, so the new leader is then the only evidence.
        Response answer = leader.ask(transfer);
        boolean isAnswerLost = answer instanceof Response.Unknown;
        if (!isAnswerLost) {
            LeaderCalls.expect(answer, Response.Done.class);
        }
        boolean hasMembership = oldLeaderFromMembership.isPresent();
        String newLeader = currentLeader(leader, secret, hasMembership);
        for (int poll = 0;
                isAnswerLost && newLeader.equals(oldLeader) && poll < MAX_POLLS_FOR_SUCCESSOR;
                poll++) {
            Thread.sleep(POLL_MILLIS);
            newLeader = currentLeader(leader, secret, hasMembership);
        }
        if (successor.isEmpty() ? newLeader.equals(oldLeader) : !newLeader.equals(successor)) {
            print(
                    "unfinished",
                    newLeader,
                    "%s is the leader, because the successor did not %s: see \"raft-lock status\""
                            .formatted(
                                    newLeader,
                                    isAnswerLost ? "take over in time" : "keep the leadership"));
            return ExitCode.NOT_FINISHED;
        }
        print("done", newLeader, newLeader + " is now the leader, instead of " + oldLeader);
        return ExitCode.OK;
    }

    /**
     * Returns the leader's id after the transfer. If the membership is not replicated, the
     * successor's version may not support the requests that {@link #leaderFromMembership} sends.
     */
    private static String currentLeader(LeaderCalls leader, String secret, boolean hasMembership)
            throws InterruptedException {
        Optional<String> id =
                hasMembership ? leaderFromMembership(leader, secret) : Optional.empty();
        return id.isPresent() ? id.get() : leaderFromStatus(leader);
    }

    /**
     * Returns the leader's id from the replicated membership. This avoids a status request, which
     * makes a node summarize its whole state. Empty if the cluster records no member ids, which is
     * the case while any member runs version 0.1.
     */
    private static Optional<String> leaderFromMembership(LeaderCalls leader, String secret)
            throws InterruptedException {
        // This request serves only to locate the leader, since no other node answers it. The next
        // two requests then go to the same node.
        leader.ask(new Request.ListSessions(secret, "", 1), Response.Sessions.class);
        String leaderAddress =
                leader.ask(new Request.Members(), Response.Members.class).ownAddress();
        return leader
                .ask(new Request.DescribeMembership(), Response.Membership.class)
                .members()
                .stream()
                .map(Response.Member::addresses)
                .filter(member -> member.raft().equals(leaderAddress))
                .map(MemberAddresses::id)
                .findFirst();
    }

    /** Returns the leader according to the status of the node that answered last. */
    private static String leaderFromStatus(LeaderCalls calls) throws InterruptedException {
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            String id = calls.ask(new Request.Status(), Response.NodeStatus.class).leaderId();
            if (!id.isEmpty()) {
                return id;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new CommandException(
                ExitCode.NO_LEADER, "there is no leader now: see \"raft-lock status\"");
    }

    private void print(String outcome, String leader, String text) {
        output.print(JsonText.object().put("outcome", outcome).put("leader", leader), text);
    }
}
