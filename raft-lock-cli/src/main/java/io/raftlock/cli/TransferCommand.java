package io.raftlock.cli;

import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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
        String oldLeader = currentLeader(leader, secret);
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
        String newLeader = currentLeader(leader, secret);
        for (int poll = 0;
                isAnswerLost && newLeader.equals(oldLeader) && poll < MAX_POLLS_FOR_SUCCESSOR;
                poll++) {
            Thread.sleep(POLL_MILLIS);
            newLeader = currentLeader(leader, secret);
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
     * Returns the leader's id. A status request makes a node summarize its whole state, so it is
     * sent only to a new cluster that has not recorded its members yet.
     */
    private static String currentLeader(LeaderCalls leader, String secret)
            throws InterruptedException {
        // This request serves only to locate the leader, since no other node answers it. The next
        // requests then go to the same node.
        leader.ask(new Request.ListSessions(secret, "", 1), Response.Sessions.class);
        String leaderAddress =
                leader.ask(new Request.Members(), Response.Members.class).ownAddress();
        for (Response.Member member :
                leader.ask(new Request.DescribeMembership(), Response.Membership.class).members()) {
            if (member.addresses().raft().equals(leaderAddress)) {
                return member.addresses().id();
            }
        }
        return leader.ask(new Request.Status(), Response.NodeStatus.class).nodeId();
    }

    private void print(String outcome, String leader, String text) {
        output.print(JsonText.object().put("outcome", outcome).put("leader", leader), text);
    }
}
