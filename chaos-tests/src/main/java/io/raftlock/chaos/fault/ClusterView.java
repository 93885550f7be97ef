package io.raftlock.chaos.fault;

import io.raftlock.chaos.schedule.Role;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The hosts of a cluster and its leader when a fault begins.
 *
 * @param nodes names of all nodes, in order
 * @param leader name of the node that recently reported to lead, or empty
 */
public record ClusterView(List<String> nodes, Optional<String> leader, List<String> clients) {
    public ClusterView {
        nodes = List.copyOf(nodes);
        clients = List.copyOf(clients);
    }

    /**
     * Returns the hosts that a role currently refers to.
     *
     * @param pick selects among several hosts, modulo their number
     * @return empty if there is no such host now, for example no leader
     */
    public Optional<Targets> of(Role role, int pick) {
        return switch (role) {
            case LEADER -> leader.map(one -> new Targets(List.of(one), List.of()));
            case FOLLOWER -> followers(pick, 1).map(some -> new Targets(some, List.of()));
            case MINORITY -> withLeader(pick, (nodes.size() - 1) / 2);
            case MAJORITY -> withLeader(pick, nodes.size() / 2 + 1);
            case NODE -> Optional.of(new Targets(round(nodes, pick, 1), List.of()));
            case ALL_NODES -> Optional.of(new Targets(nodes, List.of()));
            case CLIENT -> Optional.of(new Targets(List.of(), round(clients, pick, 1)));
            case ALL_CLIENTS -> Optional.of(new Targets(List.of(), clients));
            case EVERYBODY -> Optional.of(new Targets(nodes, clients));
        };
    }

    /** Returns some followers, from the pick on. */
    private Optional<List<String>> followers(int pick, int count) {
        return leader.map(
                one ->
                        round(
                                nodes.stream().filter(node -> !node.equals(one)).toList(),
                                pick,
                                count));
    }

    private Optional<Targets> withLeader(int pick, int count) {
        return followers(pick, count - 1)
                .map(
                        others -> {
                            List<String> all = new ArrayList<>(List.of(leader.orElseThrow()));
                            all.addAll(others);
                            return new Targets(all, List.of());
                        });
    }

    private static List<String> round(List<String> from, int pick, int count) {
        List<String> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            taken.add(from.get(Math.floorMod(pick + i, from.size())));
        }
        return taken;
    }
}
