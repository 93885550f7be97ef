package io.raftlock.chaos.node;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.history.Event.Stage;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.security.Security;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * A program that changes the members of the cluster once, and prints a line for each answer. It
 * runs on a host of the network, and ends when the change is complete.
 */
public final class MemberProgram {
    /** Longer than any run, because only the harness knows when to give up. */
    private static final Duration BOUND = Duration.ofHours(1);

    private final Membership change;
    private final String node;

    private MemberProgram(Membership change, String node) {
        this.change = change;
        this.node = node;
    }

    /**
     * Changes the members.
     *
     * @param args a {@link Membership}, the name of the node, and the names of all nodes
     */
    public static void main(String[] args) {
        MemberProgram program = new MemberProgram(Membership.valueOf(args[0]), args[1]);
        program.run(Arrays.asList(args).subList(2, args.length));
    }

    private void run(List<String> nodes) {
        List<String> endpoints =
                nodes.stream().map(each -> each + ":" + Network.CLIENT_PORT).toList();
        new ClusterOperator(endpoints, NodeSettings.ADMIN_SECRET, Security.ofProcess().tls())
                .change(request(), BOUND, this::print);
        print(Stage.COMPLETE, "");
    }

    private MembershipChange request() {
        MemberAddresses own =
                new MemberAddresses(
                        node, node + ":" + Network.RAFT_PORT, node + ":" + Network.CLIENT_PORT);
        return switch (change) {
            case ADD -> new MembershipChange.Add(own);
            case REMOVE -> new MembershipChange.Remove(node);
            case REPLACE -> new MembershipChange.Replace(node, own);
        };
    }

    private void print(Response answer) {
        if (answer instanceof Response.ChangeAccepted) {
            print(Stage.ACCEPTED, "");
        } else {
            print(Stage.REFUSED, answer.toString());
        }
    }

    private void print(Stage stage, String detail) {
        Event event = new Event.MemberChange(System.nanoTime(), node, change, stage, detail);
        System.out.println(EventLine.of(event));
        System.out.flush();
    }
}
