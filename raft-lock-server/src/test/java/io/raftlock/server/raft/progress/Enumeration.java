package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.progress.ModelCluster.Links;
import io.raftlock.server.raft.progress.ModelCluster.Node;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the rule for who leads under every assignment of conditions, from every first leader. */
final class Enumeration {
    /** Longer than any backoff. */
    private static final long RUN_MILLIS = TimeUnit.MINUTES.toMillis(20);

    private static final long SETTLED_MILLIS = 15_000;

    /** Half the default TTL. A client whose last keep-alive is due has two thirds of it left. */
    private static final long MAX_OUTAGE_MILLIS = 5_000;

    private Enumeration() {}

    record Scenario(List<Condition> conditions, int firstLeader, Links links) {
        boolean hasHealthyMajority() {
            return conditions.stream().filter(Condition.HEALTHY::equals).count()
                    > conditions.size() / 2;
        }
    }

    static Stream<Scenario> scenarios(int size, Links links) {
        List<Condition> all = List.of(Condition.values());
        return IntStream.range(0, (int) Math.pow(all.size(), size) * size)
                .mapToObj(
                        number -> {
                            List<Condition> conditions = new ArrayList<>();
                            for (int rest = number / size; conditions.size() < size; ) {
                                conditions.add(all.get(rest % all.size()));
                                rest /= all.size();
                            }
                            return new Scenario(conditions, number % size, links);
                        });
    }

    /** Returns a description of each broken promise. */
    static Stream<String> violations(Stream<Scenario> scenarios) {
        return scenarios.flatMap(scenario -> violation(scenario).stream());
    }

    private static Optional<String> violation(Scenario scenario) {
        ModelCluster cluster =
                new ModelCluster(scenario.conditions(), scenario.firstLeader(), scenario.links());
        String violation = runAndCheck(scenario, cluster);
        return violation.isEmpty()
                ? Optional.empty()
                : Optional.of("%s: %s, led by %s".formatted(violation, scenario, cluster.leaders));
    }

    private static String runAndCheck(Scenario scenario, ModelCluster cluster) {
        Node first = cluster.leaders.get(0);
        Predicate<Node> looksHealthy =
                node ->
                        node.condition == Condition.HEALTHY
                                || node.condition == Condition.LOSSY_LINK;
        if (first.isUp()
                && cluster.nodes.stream().anyMatch(node -> node != first && looksHealthy.test(node))
                && !looksHealthy.test(cluster.requestedSuccessor())) {
            return "a requested handover passes over a healthy voter";
        }
        boolean confirmedKeepAlives = cluster.confirmsKeepAlives();
        cluster.runFor(RUN_MILLIS);

        Node last = cluster.leader();
        boolean isOutageLong = cluster.longestWithoutKeepAlivesMillis > MAX_OUTAGE_MILLIS;
        if (cluster.lastChangeMillis > SETTLED_MILLIS) {
            return "leadership does not settle";
        } else if (last == null && cluster.isMajority(Node::canWrite)) {
            return "nobody is elected";
        } else if (isOutageLong && scenario.hasHealthyMajority()) {
            return "the healthy majority takes over too late";
        } else if (isOutageLong && confirmedKeepAlives) {
            return "a leader that confirmed keep-alives has made things worse";
        } else if (!scenario.hasHealthyMajority()) {
            return "";
        } else if (last.condition != Condition.HEALTHY) {
            return "the healthy majority does not lead";
        }
        return new HashSet<>(cluster.leaders).size() < cluster.leaders.size()
                ? "a node leads twice"
                : "";
    }
}
