package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.protocol.Response;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.engine.EngineElections;
import io.raftlock.server.raft.engine.EnginePositions;
import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.progress.LeaderContact;
import io.raftlock.server.raft.progress.ProgressWatch;
import io.raftlock.server.raft.progress.Sample;
import io.raftlock.server.raft.progress.WatchedNode;
import io.raftlock.server.raft.storage.DiskSpace;
import io.raftlock.server.raft.transport.PeerPings;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.server.raft.transport.TransportSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the group's stall detection ({@link ProgressWatch}), {@link LeaderContact} and snapshot
 * postponement ({@link SnapshotPostponement}) on a dedicated thread. Any thread may read the
 * results without waiting for the Raft engine or the state machine.
 */
final class GroupProgress implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupProgress.class);

    private final GroupSettings settings;
    private final Proposer proposer;
    private final GroupLeadership leadership;
    private final ReplicatedState state;
    private final GroupMembers members;
    private final Supplier<DiskSpace> disk;
    private final DataGuard data;
    private final ScheduledExecutorService executor = Engine.progress();

    // Set before start() is called.
    private List<Executor> servingThreads = List.of();
    private long stateLimitBytes = Long.MAX_VALUE;

    // Set during startup, and never cleared.
    private volatile @Nullable Function<String, OptionalLong> relayAnswers;
    private volatile @Nullable LeaderContact contact;
    private volatile @Nullable ProgressWatch watch;
    private volatile LongSupplier term = () -> 0;

    GroupProgress(
            GroupSettings settings,
            Proposer proposer,
            GroupLeadership leadership,
            ReplicatedState state,
            GroupMembers members,
            Supplier<DiskSpace> disk,
            DataGuard data) {
        this.data = data;
        this.settings = settings;
        this.proposer = proposer;
        this.leadership = leadership;
        this.state = state;
        this.members = members;
        this.disk = disk;
    }

    /** Sets the threads to watch for stalls, and the state size at which new locks are refused. */
    void watchService(List<Executor> threads, long limitBytes) {
        servingThreads = List.copyOf(threads);
        stateLimitBytes = limitBytes;
    }

    /** Sets the source of the times at which members last answered on their relay links. */
    void watchRelays(Function<String, OptionalLong> lastAnswerNanos) {
        relayAnswers = lastAnswerNanos;
    }

    void start(Node node, EnginePositions log, TransportSettings transport, Failures failures) {
        RunningNode runningNode = new RunningNode(node, log, transport);
        ProgressWatch currentWatch =
                new ProgressWatch(settings.nodeId(), runningNode, transport, System.nanoTime());
        watch = currentWatch;
        term = log::term;
        LeaderContact currentContact = new LeaderContact(settings.nodeId(), System.nanoTime());
        contact = currentContact;
        Runnable check =
                () -> {
                    try {
                        currentWatch.check(System.nanoTime());
                        Leadership known = knownLeadership();
                        OptionalLong raftAnswer = runningNode.lastRaftAnswerNanos(known.leaderId());
                        currentContact.check(
                                known,
                                relayAnswers == null
                                        ? raftAnswer
                                        : relayAnswers.apply(known.leaderId()),
                                raftAnswer,
                                System.nanoTime());
                        leadership.setSuccessors(currentWatch.successors());
                        runningNode.postponeSnapshotsIfNeeded();
                    } catch (RuntimeException | Error failure) {
                        // The node would otherwise report its last health forever.
                        failures.report("the progress watch failed", failure);
                    }
                };
        executor.scheduleWithFixedDelay(
                check, 0, ProgressWatch.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    long term() {
        return term.getAsLong();
    }

    /** Returns who leads, and whether this node is cut off from that leader. */
    Leadership leadership() {
        return contact == null ? knownLeadership() : contact.mark(knownLeadership());
    }

    /**
     * Returns who leads. Falls back on peers' reports if the engine is blocked, so that this node
     * can still direct clients to the leader.
     */
    private Leadership knownLeadership() {
        Leadership localView = leadership.current();
        if (data.loss().isPresent()) {
            return new Leadership(Leadership.DATA_LOST, localView.term(), false, "");
        }
        String reportedLeader = watch == null || localView.leading() ? "" : watch.reportedLeader();
        return reportedLeader.isEmpty()
                ? localView
                : new Leadership(localView.role(), localView.term(), false, reportedLeader);
    }

    /** See {@link ProgressWatch#steadyVoters}. */
    List<String> steadyVoters() {
        return watch == null ? List.of() : watch.steadyVoters();
    }

    /** Returns whether the cluster can currently grant locks, and which voters lag behind. */
    Response.Progress current() {
        Optional<DataGuard.Loss> loss = data.loss();
        if (loss.isPresent()) {
            return new Response.Progress(loss.get().message(), 0, List.of(), state.appliedIndex());
        }
        Leadership view = leadership();
        String outageReason = watch == null ? "" : watch.obstacle();
        List<String> laggingVoters = watch == null ? List.of() : watch.behind();
        return new Response.Progress(
                outageReason.isEmpty() && !view.isServing(settings.nodeId())
                        ? settings.nodeId() + " " + view.problem()
                        : outageReason,
                state.graceLeftMillis(),
                laggingVoters,
                state.appliedIndex());
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    private final class RunningNode implements WatchedNode {
        private final Node node;
        private final EnginePositions log;
        private final EngineElections elections;
        private final Replication replication;
        private final PeerPings pings;
        private final SnapshotPostponement postponement = new SnapshotPostponement();

        RunningNode(Node node, EnginePositions log, TransportSettings transport) {
            this.node = node;
            this.log = log;
            elections = new EngineElections(node);
            replication = transport.replication();
            pings = transport.pings();
        }

        /**
         * Returns when the leader was last heard on its Raft connections. An engine forgets a
         * silent leader by itself, so only a leader that peers have reported must answer pings.
         */
        OptionalLong lastRaftAnswerNanos(String leaderId) {
            if (watch == null || watch.reportedLeader().isEmpty()) {
                return OptionalLong.of(System.nanoTime());
            }
            return Optional.ofNullable(voters().get(leaderId))
                    .flatMap(leader -> pings.lastReply(leader.getEndpoint()))
                    .map(reply -> OptionalLong.of(reply.nanos()))
                    .orElse(OptionalLong.empty());
        }

        /**
         * Postpones snapshots while a follower catches up, by raising the number of new entries
         * that the engine requires for any snapshot, periodic or requested.
         */
        void postponeSnapshotsIfNeeded() {
            long snapshotIndex = log.snapshot();
            replication.setSnapshot(snapshotIndex);
            boolean isPostponed =
                    postponement.shouldPostpone(
                                    replication.isFollowerCatchingUp(),
                                    snapshotIndex,
                                    System.nanoTime())
                            && !isLowOnDisk();
            int margin = isPostponed ? Integer.MAX_VALUE : settings.tuning().snapshotMargin();
            node.getOptions().setSnapshotLogIndexMargin(data.needsSnapshot() ? 0 : margin);
        }

        @Override
        public Sample sample() {
            // Read the term first: a leader steps down before it adopts a higher one.
            long currentTerm = log.term();
            return new Sample(
                    currentTerm,
                    NodeInternals.leads(node),
                    leadership.isLeading(),
                    Math.max(0, -elections.timeoutLeftMillis()),
                    proposer.outstanding() > 0,
                    log.appended(),
                    log.synced(),
                    log.committed(),
                    log.applied());
        }

        @Override
        public long electionTimeoutMillis() {
            return settings.tuning().electionTimeoutMillis();
        }

        @Override
        public String leaderId() {
            return leadership.hint().current().leaderId();
        }

        @Override
        public SortedMap<String, PeerId> voters() {
            return members.voters(state.membership());
        }

        @Override
        public List<String> misaddressed() {
            return members.view(state.membership()).members().stream()
                    .filter(ClusterHealth::hasAddressMismatch)
                    .map(member -> member.member().addresses().id())
                    .toList();
        }

        @Override
        public boolean isLowOnDisk() {
            return disk.get().isLow();
        }

        @Override
        public List<Executor> servingThreads() {
            return servingThreads;
        }

        /** Returns why this node, as leader, would refuse new locks, or an empty string. */
        @Override
        public String refusal() {
            return state.footprintBytes() < stateLimitBytes
                    ? ""
                    : "the state has reached the memory limit of the leader " + settings.nodeId();
        }

        @Override
        public void transferTo(String voter) {
            leadership.requestTransfer(
                    voter,
                    failure ->
                            failure.ifPresentOrElse(
                                    reason -> LOG.info("The transfer to {} failed", voter),
                                    () -> LOG.info("transferred leadership: {} leads", voter)));
        }

        @Override
        public void nominate(String voter, long leaderTerm) {
            PeerId follower = voters().get(voter);
            if (follower != null) {
                elections.nominate(follower, leaderTerm);
            }
        }

        @Override
        public void setWithdrawn(boolean isWithdrawn) {
            replication.setWithdrawn(isWithdrawn);
        }

        @Override
        public void setDeferring(boolean isDeferring) {
            replication.setDeferring(isDeferring);
        }

        @Override
        public void setSeekingSuccessor(boolean isSeeking) {
            pings.setRequestingProbes(isSeeking);
        }
    }
}
