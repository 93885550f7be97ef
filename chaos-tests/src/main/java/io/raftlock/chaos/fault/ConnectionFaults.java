package io.raftlock.chaos.fault;

import io.raftlock.chaos.history.Disruptions;
import io.raftlock.chaos.net.Link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** Faults that end connections while all hosts run. Owned by the driver's thread. */
final class ConnectionFaults {
    private static final Duration STORM_INTERVAL = Duration.ofMillis(300);

    private final LinkPlan plan;
    private final List<String> nodes;
    private final List<String> hosts;

    /**
     * @param hosts names of nodes and clients
     */
    ConnectionFaults(LinkPlan plan, List<String> nodes, List<String> hosts) {
        this.plan = plan;
        this.nodes = List.copyOf(nodes);
        this.hosts = List.copyOf(hosts);
    }

    /** Resets all connections of the targets once. */
    ActiveFault reset(Targets targets) {
        return once(resetAll(targets));
    }

    /** Resets the connections between the first target and one other host. */
    ActiveFault resetLink(Targets targets, int pick) {
        String node = targets.nodes().get(0);
        List<String> others = without(node, hosts);
        return once(plan.network().reset(Set.of(node), Set.of(others.get(pick % others.size()))));
    }

    /** Closes all connections of the targets once, in order. */
    ActiveFault close(Targets targets) {
        return once(plan.network().disconnect(targets.all(), Set.copyOf(hosts)));
    }

    /** Resets all connections of the targets repeatedly, with time to use the new ones. */
    ActiveFault storm(Targets targets) {
        return new Repeated(() -> resetAll(targets), STORM_INTERVAL);
    }

    /** Resets all connections of the targets at every tick. */
    ActiveFault burst(Targets targets) {
        return new Repeated(() -> resetAll(targets), Duration.ZERO);
    }

    /**
     * Makes the leader look dead to the largest minority of the nodes: their connections with it
     * are reset, and it refuses new ones. With an odd pick they refuse the leader too. Nodes that
     * know no leader belong to that minority first, since they would otherwise complete a majority.
     */
    ActiveFault refuse(Targets targets, int pick, Predicate<String> knowsLeader) {
        String leader = targets.nodes().get(0);
        List<String> followers = new ArrayList<>(without(leader, nodes));
        Collections.rotate(followers, -(pick / 2));
        List<String> joining = followers.stream().filter(knowsLeader.negate()).toList();
        followers.sort(Comparator.comparing(node -> !joining.contains(node)));
        Set<String> minority = Set.copyOf(followers.subList(0, followers.size() / 2));
        Set<Link> links = new HashSet<>(Link.between(minority, Set.of(leader)));
        links.removeIf(link -> pick % 2 == 0 && link.from().equals(leader));
        Object fault = new Object();
        plan.refuse(fault, links);
        int broken = plan.network().reset(Set.of(leader), minority);
        return () -> {
            plan.mend(fault);
            return Disruptions.proof(broken);
        };
    }

    /** Every connection has a node at one end, so the clients among the targets add none. */
    private int resetAll(Targets targets) {
        return plan.network().reset(Set.copyOf(targets.nodes()), Set.copyOf(hosts));
    }

    private static ActiveFault once(int broken) {
        return () -> Disruptions.proof(broken);
    }

    private static List<String> without(String host, List<String> all) {
        return all.stream().filter(other -> !other.equals(host)).toList();
    }

    private static final class Repeated implements ActiveFault {
        private final IntSupplier reset;
        private final long intervalNanos;
        private long broken;
        private long nextNanos;

        Repeated(IntSupplier reset, Duration interval) {
            this.reset = reset;
            intervalNanos = interval.toNanos();
            broken = reset.getAsInt();
        }

        @Override
        public void tick(long nowNanos) {
            if (nextNanos == 0) {
                nextNanos = nowNanos + intervalNanos;
            } else if (nowNanos - nextNanos >= 0) {
                nextNanos = nowNanos + intervalNanos;
                broken += reset.getAsInt();
            }
        }

        @Override
        public String end() {
            return Disruptions.proof(broken);
        }
    }
}
