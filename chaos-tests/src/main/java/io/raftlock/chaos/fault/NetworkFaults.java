package io.raftlock.chaos.fault;

import io.raftlock.chaos.net.Link;
import io.raftlock.chaos.net.Shape;
import io.raftlock.chaos.schedule.Role;
import io.raftlock.chaos.schedule.Step;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Faults of links between hosts. Owned by the driver's thread. */
final class NetworkFaults {

    private final LinkPlan plan;
    private final List<String> nodes;
    private final List<String> clients;

    NetworkFaults(LinkPlan plan, List<String> nodes, List<String> clients) {
        this.plan = plan;
        this.nodes = List.copyOf(nodes);
        this.clients = List.copyOf(clients);
    }

    /** Isolates nodes from the other nodes. Clients still reach all nodes. */
    ActiveFault isolate(Targets targets) {
        return new Cut(Partitions.apart(Set.copyOf(targets.nodes()), nodes));
    }

    ActiveFault halves(int pick) {
        return new Cut(Partitions.halves(nodes, pick));
    }

    ActiveFault bridge(int pick) {
        return new Cut(Partitions.bridge(nodes, pick));
    }

    ActiveFault ring(int pick) {
        return new Cut(Partitions.ring(nodes, pick));
    }

    /** Blocks messages from all other nodes to the first target. */
    ActiveFault deaf(Targets targets) {
        return new Cut(Partitions.inwards(targets.nodes().get(0), nodes));
    }

    /** Blocks messages from the first target to all other nodes. */
    ActiveFault mute(Targets targets) {
        return new Cut(Partitions.outwards(targets.nodes().get(0), nodes));
    }

    ActiveFault oneWay(Targets targets, int pick) {
        return new Cut(Set.of(link(targets.nodes().get(0), pick)));
    }

    /** Isolates the first target together with a client from all other hosts. */
    ActiveFault strand(Targets targets, int pick) {
        Set<String> together = Set.of(targets.nodes().get(0), client(pick));
        return new Cut(Partitions.apart(together, everybody()));
    }

    /** Holds back all traffic to and from the targets. */
    ActiveFault jam(Targets targets) {
        return new Cut(Partitions.apart(targets.all(), everybody()));
    }

    ActiveFault cutFromClients(Targets targets) {
        return new Cut(Link.between(Set.copyOf(targets.nodes()), Set.copyOf(clients)));
    }

    ActiveFault cutClients(Targets targets) {
        return new Cut(Link.between(Set.copyOf(targets.clients()), Set.copyOf(nodes)));
    }

    /**
     * Selects a link between a node and another one. Even picks select links to the node, odd ones
     * links from it.
     */
    private Link link(String node, int pick) {
        List<String> others = nodes.stream().filter(other -> !other.equals(node)).toList();
        String other = others.get(pick / 2 % others.size());
        return pick % 2 == 0 ? new Link(other, node) : new Link(node, other);
    }

    private String client(int pick) {
        return clients.get(pick % clients.size());
    }

    /** Shapes all links of the targets. */
    ActiveFault shape(Targets targets, Shape shape) {
        return new Shaped(touching(targets), shape);
    }

    /**
     * Loses large packets where entries flow: to a follower, from the leader, or in both directions
     * between a minority and the other nodes.
     */
    ActiveFault loseLarge(Targets targets, Step step) {
        Shape shape = Shape.packetLimit(step.amount());
        if (step.role() == Role.MINORITY) {
            return new Shaped(Partitions.apart(Set.copyOf(targets.nodes()), nodes), shape);
        }
        String node = targets.nodes().get(0);
        return new Shaped(
                step.role() == Role.FOLLOWER
                        ? Partitions.inwards(node, nodes)
                        : Partitions.outwards(node, nodes),
                shape);
    }

    private Set<Link> touching(Targets targets) {
        Set<Link> links = new HashSet<>();
        for (String one : everybody()) {
            for (String other : nodes) {
                boolean touches = targets.all().contains(one) || targets.all().contains(other);
                if (!one.equals(other) && touches) {
                    links.addAll(Link.between(Set.of(one), Set.of(other)));
                }
            }
        }
        return links;
    }

    /** Returns the faults that end connections between the same hosts. */
    ConnectionFaults connections() {
        return new ConnectionFaults(plan, nodes, everybody());
    }

    ActiveFault failNames(Targets targets, Duration timeout) {
        return NameFailure.begin(
                targets.all().stream().map(name -> plan.network().host(name).hostsFile()).toList(),
                timeout);
    }

    ActiveFault swizzle(Step step) {
        return new Swizzle(Partitions.shuffledLinks(nodes, step.pick()), step);
    }

    private List<String> everybody() {
        List<String> all = new ArrayList<>(nodes);
        all.addAll(clients);
        return all;
    }

    /** A fault of links. The traffic that the network held back proves its effect. */
    private abstract class OfLinks implements ActiveFault {
        private final long hitsBefore = plan.network().hits();

        @Override
        public String end() {
            plan.mend(this);
            long hits = plan.network().hits() - hitsBefore;
            return hits > 0 ? "the network interfered " + hits + " times" : "";
        }
    }

    private final class Cut extends OfLinks {
        Cut(Set<Link> links) {
            plan.cut(this, links);
        }
    }

    private final class Shaped extends OfLinks {
        Shaped(Set<Link> links, Shape shape) {
            Map<Link, Shape> shapes = new HashMap<>();
            links.forEach(link -> shapes.put(link, shape));
            plan.shape(this, shapes);
        }
    }

    /**
     * Cuts links one after the other, and restores them in another order, like the swizzle of
     * FoundationDB.
     */
    private final class Swizzle extends OfLinks {
        private final List<Link> cutOrder;
        private final List<Link> mendOrder;
        private final long lengthNanos;
        private long beganNanos;
        private int done;

        Swizzle(List<Link> shuffled, Step step) {
            int some = shuffled.size() / 2;
            cutOrder = shuffled.subList(0, some);
            mendOrder = new ArrayList<>(cutOrder);
            Collections.shuffle(mendOrder, new Random(step.pick() + 1L));
            lengthNanos = step.holdMillis() * 1_000_000L;
        }

        @Override
        public void tick(long nowNanos) {
            if (beganNanos == 0) {
                beganNanos = nowNanos;
            }
            int due = (int) (2L * cutOrder.size() * (nowNanos - beganNanos) / lengthNanos) + 1;
            if (due != done) {
                done = due;
                plan.cut(this, cutAfter(due));
            }
        }

        private Set<Link> cutAfter(int events) {
            int size = cutOrder.size();
            Set<Link> cut = new HashSet<>(cutOrder.subList(0, Math.min(events, size)));
            mendOrder.subList(0, Math.max(0, Math.min(events - size, size))).forEach(cut::remove);
            return cut;
        }
    }
}
