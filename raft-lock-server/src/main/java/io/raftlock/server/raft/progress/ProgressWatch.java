package io.raftlock.server.raft.progress;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.transport.LinkProbes;
import io.raftlock.server.raft.transport.PeerPings;
import io.raftlock.server.raft.transport.PeerReport;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.server.raft.transport.TransportSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches the age of a node's pending work, exchanges reports with the other nodes, and applies the
 * {@link HandoverRule}. Owned by a thread that neither does any of the watched work nor waits for a
 * lock that the work needs, so that a stall cannot block the watch itself. Any thread may read the
 * results.
 */
public final class ProgressWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressWatch.class);

    /** How often to call {@link #check}. */
    public static final long INTERVAL_MILLIS = 200;

    /** A voter that has been silent for longer than this is no possible successor. */
    private static final long MAX_REPORT_AGE_MILLIS = 1_800;

    /**
     * The limit on how far the watch's clock advances per check. It keeps a process pause from
     * counting as a stall, since the work may finish right after the pause.
     */
    static final long MAX_STEP_MILLIS = 500;

    private final String nodeId;
    private final WatchedNode node;
    private final PeerPings pings;
    private final Replication replication;
    private final List<ThreadProbe> threadProbes;
    private final PendingWork work = new PendingWork();
    private final HandoverRule rule;

    /**
     * Records when the most advanced voter reached each log index, to measure how far the others
     * lag.
     */
    private final Timeline clusterTimeline = new Timeline();

    private final RecentPeak recentDelays = new RecentPeak();

    private long lastCheckNanos;

    /** The watch's own clock, which skips most of a process pause. */
    private long nowMillis;

    private boolean isStalled;

    private volatile String obstacle = "";
    private volatile String reportedLeader = "";
    private volatile List<String> laggingVoters = List.of();
    private volatile List<String> successors = List.of();
    private volatile List<String> steadyVoters = List.of();

    public ProgressWatch(
            String nodeId, WatchedNode node, TransportSettings transport, long nowNanos) {
        this.nodeId = nodeId;
        this.node = node;
        pings = transport.pings();
        replication = transport.replication();
        rule = new HandoverRule(node, node.electionTimeoutMillis());
        threadProbes = node.servingThreads().stream().map(ThreadProbe::new).toList();
        lastCheckNanos = nowNanos;
    }

    /**
     * Returns the reason why the leader cannot grant locks, or an empty string if it can or there
     * is no leader.
     */
    public String obstacle() {
        return obstacle;
    }

    /** Returns the ids of the voters that are reachable, but are stalled or far behind. */
    public List<String> behind() {
        return laggingVoters;
    }

    /**
     * Returns the leader reported by peers if this node is too slow to notice leader changes
     * itself, or else an empty string.
     */
    public String reportedLeader() {
        return reportedLeader;
    }

    /** Returns the ids of the other voters, with the best successor first. */
    public List<String> successors() {
        return successors;
    }

    /**
     * Returns the ids of the other voters that are not catching up, including those that are down.
     */
    public List<String> steadyVoters() {
        return steadyVoters;
    }

    /** Takes a sample, and acts on it. */
    public void check(long nowNanos) {
        nowMillis +=
                Math.min(MAX_STEP_MILLIS, TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCheckNanos));
        lastCheckNanos = nowNanos;
        Sample sample = node.sample();
        long blockedMillis =
                threadProbes.stream()
                        .mapToLong(probe -> probe.blockedMillis(sample.isLeader(), nowMillis))
                        .max()
                        .orElse(0);
        Delay delay = work.delay(sample, blockedMillis, nowMillis);
        logStall(delay);
        SortedMap<String, PeerId> voters = node.voters();
        PeerReport ownReport = report(sample, delay, voters);
        pings.publish(ownReport);

        // Choosing a successor needs fresh reports, and so does a slow node's view of the leader.
        pings.setUrgent(delay.millis() >= 2 * INTERVAL_MILLIS);
        HandoverRule.View view = view(sample, delay, ownReport, voters, nowNanos);
        rule.apply(view, nowMillis)
                .ifPresent(
                        handover ->
                                LOG.warn(
                                        "gives up leadership: {}; {} takes over",
                                        handover.reason(),
                                        handover.successor()));
        successors = Fitness.rank(view.others()).stream().map(Voter::id).toList();
        steadyVoters =
                view.others().stream()
                        .filter(voter -> !voter.isCatchingUp())
                        .map(Voter::id)
                        .toList();
        updateHealth(view);
    }

    private HandoverRule.View view(
            Sample sample,
            Delay delay,
            PeerReport ownReport,
            SortedMap<String, PeerId> voters,
            long nowNanos) {
        Map<String, PeerPings.Reply> replies = new HashMap<>();
        voters.forEach(
                (id, peer) ->
                        pings.lastReply(peer.getEndpoint())
                                .ifPresent(reply -> replies.put(id, reply)));
        clusterTimeline.recordLastIndex(
                replies.values().stream()
                        .flatMap(reply -> reply.report().stream())
                        .mapToLong(PeerReport::position)
                        .reduce(sample.position(), Math::max),
                nowMillis);
        List<String> misaddressed = node.misaddressed();
        List<Voter> others =
                Stream.of(voters.tailMap(nodeId), voters.headMap(nodeId))
                        .flatMap(part -> part.entrySet().stream())
                        .filter(voter -> !voter.getKey().equals(nodeId))
                        .map(
                                voter ->
                                        peer(
                                                voter.getKey(),
                                                replies.get(voter.getKey()),
                                                replication.acknowledgedBy(
                                                        voter.getValue(), sample.term()),
                                                misaddressed.contains(voter.getKey()),
                                                sample.isLeader(),
                                                nowNanos))
                        .toList();
        Voter self =
                new Voter(
                        nodeId,
                        true,
                        Optional.of(ownReport),
                        misaddressed.contains(nodeId),
                        sample.appended(),
                        0,
                        clusterTimeline.ageAfter(sample.position(), nowMillis));
        return new HandoverRule.View(sample, delay, self, others);
    }

    /** Describes a peer. Only a leader knows how far one is that sends no reports. */
    private Voter peer(
            String id,
            PeerPings.@Nullable Reply reply,
            long acknowledgedIndex,
            boolean hasWrongAddress,
            boolean isSeenByLeader,
            long nowNanos) {
        if (reply == null) {
            return new Voter(id, false, Optional.empty(), false, 0, 0, 0);
        }
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - reply.nanos());
        long position =
                reply.report()
                        .map(PeerReport::position)
                        .orElse(isSeenByLeader ? acknowledgedIndex : Long.MAX_VALUE);
        long lastIndex = Math.max(position, acknowledgedIndex);
        return new Voter(
                id,
                silentMillis < MAX_REPORT_AGE_MILLIS,
                reply.report(),
                hasWrongAddress,
                lastIndex,
                clusterTimeline.ageAfter(lastIndex, nowMillis - silentMillis),
                clusterTimeline.ageAfter(position, nowMillis - silentMillis));
    }

    private void logStall(Delay delay) {
        if (!isStalled && delay.millis() >= Fitness.STALLED_MILLIS) {
            isStalled = true;
            LOG.warn("this node is stalled: {}", delay.describe());
        } else if (isStalled && delay.millis() < HandoverRule.STUCK_MILLIS) {
            isStalled = false;
            LOG.info("this node is no longer stalled");
        }
    }

    private PeerReport report(Sample sample, Delay delay, Map<String, PeerId> voters) {
        Optional<String> stall = Optional.empty();
        if (delay.millis() >= Fitness.STALLED_MILLIS) {
            stall = Optional.of("is stalled: " + delay.describe());
        } else if (work.slowCommitPeriodMillis() >= Fitness.STALLED_MILLIS) {
            stall =
                    Optional.of(
                            "is too slow for its clients: its disks or links need seconds for each entry");
        }
        String reason =
                stall.map(text -> "the leader " + nodeId + " " + text).orElseGet(node::refusal);
        return new PeerReport(
                sample.isLeader(),
                sample.position(),
                recentDelays.addAndGetPeak(delay.millis()),
                rule.handovers(),
                stall.isPresent(),
                node.leaderId(),
                sample.isLeader() ? reason : "",
                new PeerReport.Condition(
                        node.isLowOnDisk(),
                        !sample.isServing() && sample.hasLongBacklog(),
                        sample.isLeader() ? Optional.empty() : reach(voters)));
    }

    private Optional<Set<String>> reach(Map<String, PeerId> voters) {
        LinkProbes probes = pings.probes();
        if (!probes.isProbing()) {
            return Optional.empty();
        }
        return Optional.of(
                voters.entrySet().stream()
                        .filter(voter -> probes.reaches(voter.getValue().getEndpoint()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    private void updateHealth(HandoverRule.View view) {
        List<Voter> voters = Stream.concat(view.others().stream(), Stream.of(view.self())).toList();
        laggingVoters =
                voters.stream()
                        .filter(voter -> view.fitnessOf(voter) == Fitness.BEHIND)
                        .map(Voter::id)
                        .sorted()
                        .toList();
        // A blocked engine may still claim to lead, but its successor has a higher log position.
        obstacle =
                mostAdvanced(voters.stream().filter(Voter::isLeader))
                        .map(
                                leader ->
                                        leader.obstacle()
                                                + (leader.isStalled() ? slowFollowers(voters) : ""))
                        .orElse("");
        boolean isSlow =
                view.delay().millis() >= HandoverRule.STUCK_MILLIS
                        || laggingVoters.contains(nodeId);
        reportedLeader =
                mostAdvanced(view.others().stream())
                        .map(PeerReport::leaderId)
                        .filter(id -> isSlow && !id.equals(nodeId))
                        .orElse("");
    }

    /** Names the followers that may be the cause of their leader's stall. */
    private static String slowFollowers(List<Voter> voters) {
        String ids =
                voters.stream()
                        .filter(
                                voter ->
                                        !voter.isLeader()
                                                && voter.delayMillis() >= Fitness.SLOW_DELAY_MILLIS)
                        .map(Voter::id)
                        .sorted()
                        .collect(Collectors.joining(", "));
        return ids.isEmpty() ? "" : " (slow followers: " + ids + ")";
    }

    private static Optional<PeerReport> mostAdvanced(Stream<Voter> voters) {
        return voters.flatMap(voter -> voter.report().stream())
                .max(Comparator.comparingLong(PeerReport::position));
    }
}
