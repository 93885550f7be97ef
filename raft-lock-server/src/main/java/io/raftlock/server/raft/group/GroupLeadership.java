package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.protocol.Response.MemberView;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.metrics.GroupMetrics;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tracks, confirms and transfers the leadership of the group. Thread-safe. */
final class GroupLeadership {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLeadership.class);

    private static final long CONFIRM_TIMEOUT_MILLIS = 2_000;
    private static final String NOT_STARTED = "UNINITIALIZED";
    private static final String LEADER = "LEADER";
    private static final String CANDIDATE = "CANDIDATE";
    private static final String NO_MAJORITY =
            "a new leader would have no healthy majority, and clients could lose their locks:"
                    + " first repair the voters that \"raft-lock status\" reports as unreachable, stalled or far behind";

    /** How long a named successor may still count as behind. Its last report may be out of date. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    private final String nodeId;

    /** The leader, as last reported by the engine. */
    private final LeaderHint hint;

    private final Proposer proposer;
    private final Supplier<@Nullable Node> node;
    private final Executor callbacks;
    private final LeadershipTransfer leadershipTransfer;
    private final Function<Endpoint, String> memberIdAt;
    private final GroupMetrics metrics;
    private final AtomicBoolean isTransferRequested = new AtomicBoolean();
    private volatile List<String> successors = List.of();

    /**
     * Creates the leadership tracker for a node.
     *
     * @param node returns this node's engine, or null before it starts
     * @param memberIdAt returns the id of the member with that Raft address, or an empty string
     * @param callbacks runs the callbacks of {@link #confirm}
     */
    GroupLeadership(
            GroupSettings settings,
            Proposer proposer,
            Supplier<@Nullable Node> node,
            Function<Endpoint, String> memberIdAt,
            Supplier<ClusterView> view,
            Executor callbacks) {
        this.nodeId = settings.nodeId();
        this.hint = new LeaderHint(nodeId, memberIdAt);
        this.proposer = proposer;
        this.node = node;
        this.callbacks = callbacks;
        this.leadershipTransfer = new LeadershipTransfer(this::otherLeader);
        this.memberIdAt = memberIdAt;
        metrics = new GroupMetrics(() -> peerReachability(view.get()));
    }

    GroupMetrics metrics() {
        return metrics;
    }

    /** Returns whether each other voter answers, by id. Empty unless this node leads. */
    private SortedMap<String, Boolean> peerReachability(ClusterView view) {
        SortedMap<String, Boolean> peers = new TreeMap<>();
        for (MemberView peer : isLeading() ? view.members() : List.<MemberView>of()) {
            MemberState state = peer.member().state();
            if (state == MemberState.VOTER || state == MemberState.LEAVING) {
                peers.put(peer.member().addresses().id(), peer.isReachable());
            }
        }
        peers.remove(nodeId);
        return peers;
    }

    /** Sets the order in which a transfer without a target tries the other voters. */
    void setSuccessors(List<String> ids) {
        successors = ids;
    }

    /** Returns the other voters, best successor first. One that has just been added comes last. */
    private List<PeerId> candidates(Node engine) {
        SortedMap<String, PeerId> voters = voters(engine);
        return Stream.concat(successors.stream(), voters.keySet().stream())
                .distinct()
                .filter(id -> !id.equals(nodeId))
                .flatMap(id -> Stream.ofNullable(voters.get(id)))
                .toList();
    }

    private SortedMap<String, PeerId> voters(Node engine) {
        SortedMap<String, PeerId> voters = new TreeMap<>();
        for (PeerId peer : NodeInternals.voters(engine)) {
            String id = memberIdAt.apply(peer.getEndpoint());
            voters.put(id.isEmpty() ? peer.getEndpoint().toString() : id, peer);
        }
        return voters;
    }

    LeaderHint hint() {
        return hint;
    }

    /**
     * Whether this node leads. Checks the engine too, because an apply thread that is stuck never
     * learns of a step-down.
     */
    boolean isLeading() {
        return proposer.leaderTerm() != 0 && NodeInternals.leads(node.get());
    }

    /** Returns this node's current role and term, and the leader that it knows of. */
    Leadership current() {
        // Read the hint last. A new leader sets the hint before it accepts proposals, so if
        // isLeader is true, the hint cannot predate the election.
        boolean isLeader = isLeading();
        LeaderHint.Hint leaderHint = hint.current();
        return new Leadership(role(isLeader), leaderHint.term(), isLeader, leaderHint.leaderId());
    }

    /**
     * Returns this node's role. A leader counts as a candidate until it has committed an entry of
     * its term.
     */
    private String role(boolean isLeader) {
        Node engine = node.get();
        if (engine == null) {
            return NOT_STARTED;
        }
        String role = NodeInternals.role(engine);
        return role.equals(LEADER) && !isLeader ? CANDIDATE : role;
    }

    private Optional<String> otherLeader() {
        String leader = hint.current().leaderId();
        return leader.isEmpty() || leader.equals(nodeId) ? Optional.empty() : Optional.of(leader);
    }

    /** Asks a majority whether this node still leads. */
    void confirm(Consumer<Boolean> onResult) {
        long term = proposer.leaderTerm();
        Node engine = node.get();
        if (term == 0 || engine == null) {
            callbacks.execute(() -> onResult.accept(false));
            return;
        }
        // A successful read-index request alone proves nothing: if this node has lost leadership,
        // its engine forwards the request to the new leader. In that case this node applies the
        // first entry of the new term before the request completes, so comparing terms detects the
        // change.
        ReadIndexClosure closure =
                new ReadIndexClosure(CONFIRM_TIMEOUT_MILLIS) {
                    @Override
                    public void run(Status status, long index, byte[] context) {
                        // Switch threads: the callback may block until an entry is applied, and
                        // this thread must keep reading a peer's heartbeat responses.
                        callbacks.execute(
                                () ->
                                        onResult.accept(
                                                status.isOk() && proposer.leaderTerm() == term));
                    }
                };
        try {
            engine.readIndex(new byte[0], closure);
        } catch (IllegalStateException | RejectedExecutionException refused) {
            // An engine that is shutting down throws, but also runs the closure, so onResult is
            // still called.
            LOG.debug("Leadership could not be confirmed", refused);
        }
    }

    /**
     * Transfers leadership to another member if this node is the leader. Returns false if no member
     * took over in time.
     */
    boolean transfer(BooleanSupplier deadlinePassed) {
        Node engine = node.get();
        return engine == null
                || leadershipTransfer.transfer(engine, candidates(engine), deadlinePassed);
    }

    /**
     * See {@link RaftGroup#transferLeadership(String, Consumer)}.
     *
     * @param isFit returns whether the named member is neither stalled nor far behind
     */
    void transferIfSafe(
            String memberId,
            ClusterHealth health,
            BooleanSupplier isFit,
            Consumer<Optional<String>> onDone) {
        CompletableFuture<Boolean> mayTransfer = new CompletableFuture<>();
        if (memberId.equals(nodeId)) {
            mayTransfer.complete(true);
        } else if (health.progress().behind().isEmpty() || health.hasHealthyMajority()) {
            // Reports show a stall only after seconds, and none in an idle cluster. An entry does.
            proposer.propose(
                    proposer.leaderTerm(),
                    new Command.Stamp(),
                    verdict -> mayTransfer.complete(verdict instanceof Verdict.Done));
        } else {
            mayTransfer.complete(false);
        }
        mayTransfer
                .completeOnTimeout(
                        false, LeadershipTransfer.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(
                        isAllowed -> {
                            // A node that has given way in the meantime says so instead.
                            if (isAllowed || !isLeading()) {
                                requestTransfer(memberId, isFit, onDone);
                            } else {
                                onDone.accept(Optional.of(NO_MAJORITY));
                            }
                        });
    }

    /** Like {@link #transferIfSafe}, without checking the majority or the successor's fitness. */
    void requestTransfer(String memberId, Consumer<Optional<String>> onDone) {
        requestTransfer(memberId, () -> true, onDone);
    }

    private void requestTransfer(
            String memberId, BooleanSupplier isFit, Consumer<Optional<String>> onDone) {
        if (!isTransferRequested.compareAndSet(false, true)) {
            onDone.accept(
                    Optional.of("another leadership transfer is under way: wait until it ends"));
            return;
        }
        Daemons.newThread("raft-transfer", () -> onDone.accept(transferOnRequest(memberId, isFit)))
                .start();
    }

    /** Performs a requested transfer. Returns why it failed, or empty on success. */
    private Optional<String> transferOnRequest(String memberId, BooleanSupplier isFit) {
        try {
            Node engine = node.get();
            if (engine == null || !isLeading()) {
                return Optional.of(nodeId + " is not the leader: try again");
            }
            if (memberId.equals(nodeId)) {
                return Optional.empty();
            }
            return memberId.isEmpty()
                    ? transferToBest(engine)
                    : transferTo(memberId, isFit, engine);
        } finally {
            isTransferRequested.set(false);
        }
    }

    private Optional<String> transferToBest(Node engine) {
        if (voters(engine).size() == 1) {
            return Optional.of(nodeId + " is the only voter: add a member that can take over");
        }
        return transfer(Polling.deadlineIn(LeadershipTransfer.TIMEOUT))
                ? Optional.empty()
                : Optional.of(
                        "no other member took over in time: check their status, and try again");
    }

    private Optional<String> transferTo(String memberId, BooleanSupplier isFit, Node engine) {
        SortedMap<String, PeerId> voters = voters(engine);
        PeerId successor = voters.get(memberId);
        if (successor == null) {
            return Optional.of(
                    "found no voter with that id, expected one of %s"
                            .formatted(String.join(", ", voters.keySet())));
        }
        if (!NodeInternals.aliveVoters(engine).contains(successor)) {
            return Optional.of(
                    memberId + " does not answer the leader: start it, or choose another member");
        }
        if (!Polling.until(isFit, Polling.deadlineIn(CATCH_UP_TIMEOUT))) {
            return Optional.of(
                    memberId + " is stalled or far behind: repair it, or choose another member");
        }
        boolean isTransferred =
                leadershipTransfer.transferTo(
                        memberId,
                        successor,
                        engine,
                        Polling.deadlineIn(LeadershipTransfer.TIMEOUT));
        return isTransferred
                ? Optional.empty()
                : Optional.of(
                        memberId + " did not take over in time: check its status, and try again");
    }

    /** Like {@link #transfer}, for a node that is about to stop. */
    boolean transferBeforeStop(BooleanSupplier deadlinePassed) {
        Node engine = node.get();
        return engine == null
                || leadershipTransfer.transferBeforeStop(
                        engine, candidates(engine), deadlinePassed);
    }
}
