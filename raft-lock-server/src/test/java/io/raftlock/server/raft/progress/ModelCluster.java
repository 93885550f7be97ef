package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.progress.Delay.Stage;
import io.raftlock.server.raft.transport.PeerReport;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Nodes that run the real {@link HandoverRule} in virtual time, on a model of Raft that is reduced
 * to who can commit and who can win an election. Clients keep the leader busy.
 */
final class ModelCluster {
    private static final long STEP_MILLIS = ProgressWatch.INTERVAL_MILLIS;
    private static final long ELECTION_TIMEOUT_MILLIS = 800;

    /** From a leader's first request for probes until it has their results. */
    private static final long PROBE_LATENCY_MILLIS = 1_000;

    /** For how long a node goes on probing, and reporting its last delay as a leader. */
    private static final long LINGER_MILLIS = 2_000;

    /** Steps grow after this time without a change of the leader. */
    private static final long QUIET_MILLIS = 3_000;

    private static final long NEVER = Long.MAX_VALUE / 2;

    /** What {@link Condition#LOSSY_LINK} does. */
    enum Links {
        /** Such nodes share a zone, whose uplink loses large packets in both directions. */
        ZONE,
        /** Large packets from such a node are lost. */
        ONE_WAY,
        /** Probes from such a node arrive, but entries take too long. */
        NARROW
    }

    final List<Node> nodes = new ArrayList<>();

    /** Who has led, in order. */
    final List<Node> leaders = new ArrayList<>();

    long lastChangeMillis;
    long longestWithoutKeepAlivesMillis;

    private final Links links;
    private Node leader;
    private boolean isServing;
    private long term = 1;
    private long nowMillis;
    private long lastKeepAliveMillis;
    private long electionMillis = NEVER;
    private long probesFromMillis = NEVER;
    private long probesUntilMillis;
    private Runnable nextStep = () -> {};

    ModelCluster(List<Condition> conditions, int firstLeader, Links links) {
        this.links = links;
        for (Condition condition : conditions) {
            nodes.add(new Node(nodes.size(), condition, nodes.size() == firstLeader));
        }
        leader = nodes.get(firstLeader);
        leaders.add(leader);
        isServing = leader.condition != Condition.BEHIND;
        Node next = nodes.get((firstLeader + 1) % nodes.size());
        if (!leader.isUp() && next.condition != Condition.BEHIND) {
            // The leader's last entry has reached only one follower.
            next.index = leader.index;
        }
        nodes.forEach(Node::publish);
    }

    /** Returns the leader that the others hear from, or null. */
    Node leader() {
        return leader != null && leader.isUp() && !leader.isWithdrawn && isMajority(Node::isUp)
                ? leader
                : null;
    }

    boolean confirmsKeepAlives() {
        return leader() != null && isServing;
    }

    boolean isMajority(Predicate<Node> isCounted) {
        int count = 0;
        for (Node node : nodes) {
            count += isCounted.test(node) ? 1 : 0;
        }
        return count > nodes.size() / 2;
    }

    /** Returns the voter to which the leader would hand over on request. */
    Node requestedSuccessor() {
        String id = Fitness.rank(leader.view().others()).get(0).id();
        return node(id);
    }

    void runFor(long millis) {
        while (nowMillis < millis) {
            Runnable due = nextStep;
            nextStep = () -> {};
            due.run();
            electIfDue();
            replicate();
            nodes.forEach(Node::decide);
            nodes.forEach(Node::publish);
            if (confirmsKeepAlives()) {
                lastKeepAliveMillis = nowMillis;
            }
            longestWithoutKeepAlivesMillis =
                    Math.max(longestWithoutKeepAlivesMillis, nowMillis - lastKeepAliveMillis);
            nowMillis += Math.max(STEP_MILLIS, nowMillis - lastChangeMillis - QUIET_MILLIS);
        }
    }

    private Node node(String id) {
        return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    }

    /** Followers run for election in the order of their addresses. */
    private void electIfDue() {
        if (leader() != null) {
            electionMillis = NEVER;
        } else if (electionMillis == NEVER) {
            electionMillis = nowMillis + ELECTION_TIMEOUT_MILLIS;
        } else if (nowMillis >= electionMillis) {
            nodes.stream()
                    .filter(node -> !node.isWithdrawn && !node.isDeferring && canWin(node))
                    .findFirst()
                    .ifPresent(this::elect);
        }
    }

    private boolean canWin(Node candidate) {
        return candidate.canWrite()
                && isMajority(voter -> voter.canWrite() && voter.index <= candidate.index);
    }

    /** Starts a term without a pre-vote, which deposes the leader even if nobody wins. */
    private void elect(Node candidate) {
        term++;
        lastChangeMillis = nowMillis;
        isServing = false;
        leader = canWin(candidate) ? candidate : null;
        if (leader != null) {
            leaders.add(leader);
            leader.index = term * 1_000;
            electionMillis = NEVER;
        }
    }

    private void replicate() {
        if (leader() == null) {
            return;
        }
        boolean canCommit = isMajority(this::acknowledges);
        isServing |= canCommit && leader.condition != Condition.BEHIND;
        for (Node node : nodes) {
            if (acknowledges(node)) {
                node.index = leader.index;
                node.lagsFromMillis = NEVER;
            } else if (canCommit && node != leader) {
                node.lagsFromMillis = Math.min(node.lagsFromMillis, nowMillis);
            }
        }
    }

    private boolean acknowledges(Node node) {
        return node.canWrite() && (node == leader || carries(leader, node, false));
    }

    private boolean carries(Node from, Node to, boolean isProbe) {
        boolean isLossy = from.condition == Condition.LOSSY_LINK;
        boolean isLost =
                switch (links) {
                    case ZONE -> isLossy != (to.condition == Condition.LOSSY_LINK);
                    case ONE_WAY -> isLossy;
                    case NARROW -> isLossy && !isProbe;
                };
        return to.isUp() && to.condition != Condition.BEHIND && !isLost;
    }

    final class Node implements HandoverRule.Actions {
        final String id;
        final Condition condition;

        private final int number;
        private final HandoverRule rule = new HandoverRule(this, ELECTION_TIMEOUT_MILLIS);
        private final boolean isFirstLeader;

        /** The end of the log, as 1,000 times the term of its last entry plus a little. */
        private long index;

        private long lagsFromMillis = NEVER;
        private long peakMillis;
        private long peakUntilMillis;
        private boolean isWithdrawn;
        private boolean isDeferring;
        private Voter published;

        Node(int number, Condition condition, boolean isFirstLeader) {
            this.number = number;
            this.condition = condition;
            this.isFirstLeader = isFirstLeader;
            id = "n" + (number + 1);
            index = isFirstLeader ? 1_002 : 1_001;
            if (condition == Condition.BEHIND && !isFirstLeader) {
                index = 1_000;
                lagsFromMillis = -Fitness.STALLED_MILLIS;
            }
        }

        boolean isUp() {
            return condition != Condition.DOWN;
        }

        boolean canWrite() {
            return isUp() && condition != Condition.STALLED;
        }

        private Delay delay() {
            if (condition == Condition.STALLED) {
                return new Delay(
                        Stage.SYNC, nowMillis + (isFirstLeader ? 0 : Fitness.STALLED_MILLIS));
            }
            boolean isStuck = this == leader && !isMajority(ModelCluster.this::acknowledges);
            return new Delay(Stage.COMMIT, isStuck ? nowMillis - lastChangeMillis : 0);
        }

        private boolean isReplaying() {
            return condition == Condition.BEHIND && (isFirstLeader || this == leader);
        }

        private void decide() {
            if (isUp()) {
                rule.apply(view(), nowMillis);
            }
        }

        private HandoverRule.View view() {
            List<Voter> others = new ArrayList<>();
            for (int step = 1; step < nodes.size(); step++) {
                others.add(nodes.get((number + step) % nodes.size()).published);
            }
            Sample sample =
                    new Sample(
                            term,
                            this == leader,
                            this == leader && isServing,
                            Math.max(0, nowMillis - electionMillis),
                            true,
                            index,
                            index,
                            index,
                            isReplaying() ? 0 : index);
            return new HandoverRule.View(sample, delay(), published, others);
        }

        private void publish() {
            if (!isUp()) {
                published = new Voter(id, false, Optional.empty(), false, 0, 0, 0);
                return;
            }
            long delayMillis = delay().millis();
            if (delayMillis > 0 || nowMillis >= peakUntilMillis) {
                peakMillis = delayMillis;
                peakUntilMillis = nowMillis + LINGER_MILLIS;
            }
            PeerReport report =
                    new PeerReport(
                            this == leader,
                            index,
                            peakMillis,
                            rule.handovers(),
                            delayMillis >= Fitness.STALLED_MILLIS,
                            "",
                            "",
                            new PeerReport.Condition(
                                    condition == Condition.LOW_DISK, isReplaying(), reach()));
            long lagMillis = Math.max(0, nowMillis - lagsFromMillis);
            published =
                    new Voter(
                            id,
                            true,
                            Optional.of(report),
                            condition == Condition.WRONG_ADDRESS,
                            index,
                            lagMillis,
                            lagMillis);
        }

        private Optional<Set<String>> reach() {
            if (this == leader || nowMillis < probesFromMillis || nowMillis > probesUntilMillis) {
                return Optional.empty();
            }
            Set<String> reached = new HashSet<>();
            for (Node other : nodes) {
                boolean isSpared = other == leader && other.delay().millis() > 0;
                if (other != this && (isSpared || carries(this, other, true))) {
                    reached.add(other.id);
                }
            }
            return Optional.of(reached);
        }

        @Override
        public void transferTo(String voterId) {
            Node successor = node(voterId);
            if (acknowledges(successor)) {
                nominate(voterId, term);
            }
        }

        @Override
        public void nominate(String voterId, long leaderTerm) {
            Node successor = node(voterId);
            lastChangeMillis = nowMillis;
            if (leaderTerm == term && successor.isUp()) {
                nextStep = () -> elect(successor);
            }
        }

        @Override
        public void setWithdrawn(boolean withdrawn) {
            if (withdrawn && !isWithdrawn) {
                lastChangeMillis = nowMillis;
            }
            isWithdrawn = withdrawn;
        }

        @Override
        public void setDeferring(boolean deferring) {
            isDeferring = deferring;
        }

        @Override
        public void setSeekingSuccessor(boolean isSeeking) {
            if (isSeeking) {
                probesFromMillis = Math.min(probesFromMillis, nowMillis + PROBE_LATENCY_MILLIS);
                probesUntilMillis = nowMillis + LINGER_MILLIS;
            }
        }

        @Override
        public String toString() {
            return id;
        }
    }
}
