package io.raftlock.server.raft.progress;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.transport.PeerPings;
import io.raftlock.server.raft.transport.PeerReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Watches the age of a node's pending work, makes a leader that is stuck give way (yield
 * leadership), and exchanges reports with the other nodes. Owned by a thread that neither does any
 * of the watched work nor waits for a lock that the work needs, so that a stall cannot block the
 * watch itself. Any thread may read the results.
 */
public final class ProgressWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressWatch.class);

    /** How often to call {@link #check}. */
    public static final long INTERVAL_MILLIS = 200;

    /** The delay at which a leader counts as unavailable, and a follower as behind. */
    static final long STALLED_MILLIS = 5_000;

    /**
     * The limit on how far the watch's clock advances per check. It keeps a process pause from
     * counting as a stall, since the work may finish right after the pause.
     */
    private static final long MAX_STEP_MILLIS = 500;

    /**
     * How long a leader that gives way waits for a leadership transfer before it withdraws, that
     * is, stops sending heartbeats and entries.
     */
    private static final long TRANSFER_WAIT_MILLIS = 400;

    /**
     * How long a leader that gives way stays withdrawn after its followers' election timeout has
     * expired.
     */
    private static final long ELECTION_WAIT_MILLIS = 2_200;

    private final String nodeId;
    private final WatchedNode node;
    private final PeerPings pings;
    private final List<ThreadProbe> threadProbes;
    private final PendingWork work = new PendingWork();
    private final GiveWayRule rule = new GiveWayRule();

    /**
     * Records when the most advanced voter reached each log index, to measure how far the others
     * lag.
     */
    private final Timeline clusterTimeline = new Timeline();

    private final RecentPeak recentDelays = new RecentPeak();

    private long lastCheckNanos;

    /** The watch's own clock, which skips most of a process pause. */
    private long nowMillis;

    private long withdrawFromMillis;
    private long withdrawUntilMillis;
    private boolean isStalled;

    private volatile String obstacle = "";
    private volatile String reportedLeader = "";
    private volatile List<String> laggingVoters = List.of();

    public ProgressWatch(String nodeId, WatchedNode node, PeerPings pings, long nowNanos) {
        this.nodeId = nodeId;
        this.node = node;
        this.pings = pings;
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
        Map<String, Endpoint> voters = node.voters();
        List<Voter> others = reachablePeers(voters, nowNanos);

        rule.observe(sample.isLeader(), delay.millis(), others, nowMillis);
        giveWay(sample.isLeader(), delay, rule.successor(delay.millis(), others, voters.size()));
        logStall(delay);

        PeerReport ownReport = report(sample, delay);
        pings.publish(ownReport);
        // Ping more often while work is delayed, since choosing a successor needs fresh reports.
        pings.setUrgent(delay.millis() >= 2 * INTERVAL_MILLIS);
        List<Voter> reachableVoters = new ArrayList<>(others);
        reachableVoters.add(new Voter(nodeId, 0, Optional.of(ownReport)));
        updateHealth(reachableVoters);
        boolean isSlow =
                delay.millis() >= GiveWayRule.TOLERATED_DELAY_MILLIS
                        || laggingVoters.contains(nodeId);
        reportedLeader = isSlow ? leaderReportedBy(others) : "";
    }

    private List<Voter> reachablePeers(Map<String, Endpoint> voters, long nowNanos) {
        List<Voter> others = new ArrayList<>();
        for (Map.Entry<String, Endpoint> voter : voters.entrySet()) {
            PeerPings.Reply reply = pings.lastReply(voter.getValue()).orElse(null);
            if (reply != null && !voter.getKey().equals(nodeId)) {
                long silentMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - reply.nanos());
                others.add(new Voter(voter.getKey(), silentMillis, reply.report()));
            }
        }
        return others;
    }

    /**
     * Yields leadership if there is a successor. A transfer needs a working engine and an
     * up-to-date successor, so as a fallback the leader withdraws for long enough to allow an
     * election. A follower that is too slow to lead also withdraws, which keeps it from running for
     * election.
     */
    private void giveWay(boolean isLeader, Delay delay, Optional<String> successor) {
        if (isLeader && successor.isPresent() && nowMillis >= withdrawUntilMillis) {
            LOG.warn("gives up leadership: {}", delay.describe());
            rule.recordHandover();
            withdrawFromMillis = nowMillis;
            if (delay.stage() != Delay.Stage.COMMIT) {
                node.transferTo(successor.get());
                withdrawFromMillis += TRANSFER_WAIT_MILLIS;
            }
            withdrawUntilMillis =
                    withdrawFromMillis + node.electionTimeoutMillis() + ELECTION_WAIT_MILLIS;
        }
        node.setWithdrawn(
                (nowMillis >= withdrawFromMillis && nowMillis < withdrawUntilMillis)
                        || (!isLeader && successor.isPresent()));
    }

    private void logStall(Delay delay) {
        if (!isStalled && delay.millis() >= STALLED_MILLIS) {
            isStalled = true;
            LOG.warn("this node is stalled: {}", delay.describe());
        } else if (isStalled && delay.millis() < GiveWayRule.TOLERATED_DELAY_MILLIS) {
            isStalled = false;
            LOG.info("this node is no longer stalled");
        }
    }

    private PeerReport report(Sample sample, Delay delay) {
        Optional<String> stall = Optional.empty();
        if (delay.millis() >= STALLED_MILLIS) {
            stall = Optional.of("is stalled: " + delay.describe());
        } else if (work.slowCommitPeriodMillis() >= STALLED_MILLIS) {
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
                sample.isLeader() ? reason : "");
    }

    private String leaderReportedBy(List<Voter> others) {
        return others.stream()
                .max(Comparator.comparingLong(Voter::position))
                .flatMap(Voter::report)
                .map(PeerReport::leaderId)
                .filter(id -> !id.equals(nodeId))
                .orElse("");
    }

    private void updateHealth(List<Voter> reachableVoters) {
        clusterTimeline.recordLastIndex(
                reachableVoters.stream().mapToLong(Voter::position).max().orElseThrow(), nowMillis);
        laggingVoters =
                reachableVoters.stream().filter(this::isBehind).map(Voter::id).sorted().toList();
        // A blocked engine may still claim to lead, but its successor has a higher log position.
        obstacle =
                reachableVoters.stream()
                        .filter(Voter::isLeader)
                        .max(Comparator.comparingLong(Voter::position))
                        .flatMap(Voter::report)
                        .map(PeerReport::obstacle)
                        .orElse("");
    }

    private boolean isBehind(Voter voter) {
        long lagMillis =
                clusterTimeline.ageAfter(voter.position(), nowMillis - voter.silentMillis());
        return voter.report()
                .filter(report -> report.isStalled() || lagMillis >= STALLED_MILLIS)
                .isPresent();
    }
}
