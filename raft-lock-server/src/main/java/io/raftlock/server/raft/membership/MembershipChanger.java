package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Performs membership changes while this node leads, including those begun by earlier leaders. Each
 * step is retried until the engine confirms it, and then recorded in the replicated {@link
 * Membership}. Owned by a dedicated thread, which may block on other nodes.
 */
public final class MembershipChanger implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanger.class);

    /** How far a new member may be behind when it gets its vote. */
    private static final int CATCH_UP_ENTRIES = 1_000;

    private static final long ADVANCE_INTERVAL_MILLIS = 200;
    private static final int MAX_QUEUED_REQUESTS = 16;

    /** How long a leader that is being removed waits for voters to catch up. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    /** The operations that the changer needs from this node's Raft group. */
    public interface Group {
        /** Returns the term in which this node leads, or 0. */
        long leaderTerm();

        /** Returns the running engine. */
        Node node();

        /**
         * Transfers leadership to another member, if one takes over before the transfer times out.
         */
        void transferLeadership();

        /** Returns the ids of the other voters that are not catching up. */
        List<String> steadyVoters();

        /** Returns the ids of the voters that answer, but are stalled or far behind. */
        List<String> stalledVoters();

        /** Returns the members as this node sees them. */
        List<Response.MemberView> members();
    }

    private final GroupSettings settings;
    private final MemberRegistry registry;
    private final LeaderLog log;
    private final Group group;
    private final AtomicInteger queuedRequests = new AtomicInteger();
    private final ScheduledThreadPoolExecutor thread;
    private final Newcomers newcomers;
    private final AdditionWatch additionWatch;
    private final ClientAddressGuard addressGuard;

    // Owned by the changer's thread.
    private boolean isAdvanceScheduled;
    private long ownRemovalTerm;
    private BooleanSupplier catchUpDeadline = () -> true;

    /**
     * The last membership whose first pending step the engine has carried out. Until the membership
     * version changes, that step still has to be recorded in the replicated state.
     */
    private @Nullable Membership confirmedMembership;

    /** The id of the member that the engine is adding or removing, or null. */
    private @Nullable String changingMemberId;

    /** The last logged reason for waiting on each member, by id. */
    private final Map<String, String> lastWaitReasons = new HashMap<>();

    public MembershipChanger(
            GroupSettings settings,
            MemberRegistry registry,
            LeaderLog log,
            Group group,
            Replication replication)
            throws NodeStartException {
        this.settings = settings;
        this.registry = registry;
        this.log = log;
        this.group = group;
        newcomers = new Newcomers(settings, registry);
        additionWatch = new AdditionWatch(replication);
        addressGuard = new ClientAddressGuard(settings.nodeId());
        thread = new TimerThread("raft-members");
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    // -- any thread

    /** Resumes any pending change. Called when this node becomes the leader. */
    public void wake() {
        execute(this::advance);
    }

    /** Called when the replicated membership changes. */
    public void changed(Membership membership) {
        execute(
                () -> {
                    List<MemberRecord> previousMembers = registry.enrollment().members();
                    registry.update(membership);
                    previousMembers.stream()
                            .filter(member -> membership.member(member.id()).isEmpty())
                            .forEach(this::notifyRemoved);
                    advance();
                });
    }

    /** Starts the change if it is possible. */
    public void request(MembershipChange change, Consumer<Response> onResponse) {
        if (queuedRequests.incrementAndGet() > MAX_QUEUED_REQUESTS) {
            queuedRequests.decrementAndGet();
            onResponse.accept(new Response.Refused(ErrorCode.BUSY, "too many changes at once"));
            return;
        }
        execute(
                () -> {
                    queuedRequests.decrementAndGet();
                    try {
                        start(change, onResponse);
                    } catch (RuntimeException failure) {
                        onResponse.accept(
                                new Response.Unknown(String.valueOf(failure.getMessage())));
                        throw failure;
                    }
                },
                () -> onResponse.accept(new Response.NotLeader("")));
    }

    private void execute(Runnable task) {
        execute(task, () -> LOG.debug("Task dropped, as the node is stopping"));
    }

    /**
     * Runs {@code task} on the owning thread, or {@code onRejected} on the calling thread after
     * shutdown.
     */
    private void execute(Runnable task, Runnable onRejected) {
        try {
            thread.execute(
                    () -> {
                        try {
                            task.run();
                        } catch (RuntimeException failure) {
                            LOG.warn("Retrying a membership change", failure);
                            scheduleAdvance();
                        }
                    });
        } catch (RejectedExecutionException stopped) {
            onRejected.run();
        }
    }

    @Override
    public void close() {
        execute(newcomers::close);
        thread.shutdown();
    }

    // -- requests

    private void start(MembershipChange change, Consumer<Response> onResponse) {
        long term = group.leaderTerm();
        Membership current = log.read(LockStateMachine::membership);
        if (term == 0) {
            onResponse.accept(new Response.NotLeader(""));
            return;
        }
        if (!current.isKnown()) {
            onResponse.accept(
                    refused(
                            "the cluster does not store its membership yet: upgrade all nodes, and"
                                    + " try again when all are up"));
            return;
        }
        switch (plan(current, change)) {
            case ChangePlan.Refusal refusal -> onResponse.accept(refused(refusal.reason()));
            case ChangePlan.Next next -> start(term, next, onResponse);
            case ChangePlan.Nothing _ ->
                    onResponse.accept(new Response.ChangeAccepted(current.version()));
        }
    }

    private ChangePlan plan(Membership current, MembershipChange change) {
        // A stalled voter is no help to a majority, but still counts as running if it is replaced.
        String replacedId = change instanceof MembershipChange.Replace replace ? replace.id() : "";
        ChangePlan plan = ChangePlan.of(current, change, workingVoterIds(current, replacedId));
        if (plan instanceof ChangePlan.Next && change instanceof MembershipChange.Update update) {
            return ClientAddressGuard.reasonToRefuseUpdate(group.members(), update.member())
                    .<ChangePlan>map(ChangePlan.Refusal::new)
                    .orElse(plan);
        }
        return plan;
    }

    private void start(long term, ChangePlan.Next next, Consumer<Response> onResponse) {
        Membership newMembership = next.membership();
        if (next.newcomer() != null) {
            Newcomers.Check check =
                    newcomers.check(next.newcomer(), log.read(LockStateMachine::format));
            if (!check.refusalReason().isEmpty()) {
                onResponse.accept(refused(check.refusalReason()));
                return;
            }
            newMembership = withDisk(newMembership, check.disk());
        }
        LOG.info("The members are changed: {}", newMembership.steps());
        log.propose(
                term,
                new Command.SetMembership(newMembership),
                verdict -> onResponse.accept(response(verdict)));
    }

    private Response response(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Done done ->
                    done.outcome() instanceof Outcome.Done
                            ? new Response.ChangeAccepted(
                                    log.read(LockStateMachine::membership).version())
                            : refused("the membership has just changed: check it, and try again");
            case Verdict.NotLeader _ -> new Response.NotLeader("");
            case Verdict.Busy _ ->
                    new Response.Refused(ErrorCode.BUSY, "the leader is busy: try again");
            case Verdict.Unknown unknown -> new Response.Unknown(unknown.why());
        };
    }

    private static Response refused(String reason) {
        return new Response.Refused(ErrorCode.CHANGE_REFUSED, reason);
    }

    /** Returns the voters that answer and, except for {@code exemptId}, are not stalled. */
    private Set<String> workingVoterIds(Membership current, String exemptId) {
        List<String> stalled = group.stalledVoters();
        List<PeerId> alivePeers = NodeInternals.aliveVoters(group.node());
        return current.voters().stream()
                .filter(voter -> alivePeers.contains(Peers.of(voter)))
                .map(MemberRecord::id)
                .filter(id -> id.equals(exemptId) || !stalled.contains(id))
                .collect(Collectors.toSet());
    }

    /** Returns the membership with the disk id set in its first step, which must be an addition. */
    private static Membership withDisk(Membership membership, String disk) {
        List<MembershipStep> steps = new ArrayList<>(membership.steps());
        MembershipStep.Add add = (MembershipStep.Add) steps.get(0);
        steps.set(0, new MembershipStep.Add(add.member().withDisk(disk)));
        return membership.withSteps(steps);
    }

    // -- steps

    private void scheduleAdvance() {
        if (!isAdvanceScheduled && !thread.isShutdown()) {
            isAdvanceScheduled = true;
            thread.schedule(
                    () -> {
                        isAdvanceScheduled = false;
                        wake();
                    },
                    ADVANCE_INTERVAL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Checks this node's client address and, on the leader, works on the next pending step. */
    private void advance() {
        long term = group.leaderTerm();
        Membership current = log.read(LockStateMachine::membership);
        // Skip the address check during log replay, when the state may contain outdated addresses.
        if (current.isKnown() && current.version() >= registry.enrollment().version()) {
            addressGuard.check(group.members());
        }
        if (term == 0 || (current.isKnown() && current.steps().isEmpty())) {
            lastWaitReasons.clear();
            additionWatch.clear();
            newcomers.close();
            return;
        }
        scheduleAdvance();
        if (!current.isKnown()) {
            proposeInitialMembership(term);
            return;
        }
        additionWatch.check(
                current.nextAdditions().stream().map(MembershipStep.Add::member).toList(),
                this::waitReason,
                System.nanoTime());
        // Append an entry that carries only a timestamp. Without a new entry, the engine may never
        // notice that a new member has caught up.
        log.propose(term, new Command.Stamp(), verdict -> {});
        // With a short log, as after a restore, the full margin would give an empty node a vote. It
        // knows no members yet, so it could not be elected, and 0.5.0 would refuse every candidate.
        Node engine = group.node();
        engine.getOptions()
                .setCatchupMargin((int) Math.min(CATCH_UP_ENTRIES, engine.getLastLogIndex() / 2));
        if (confirmedMembership != null && confirmedMembership.version() == current.version()) {
            // The engine has carried out the first pending step, so record that step as complete.
            propose(term, confirmedMembership.afterNext());
        } else if (changingMemberId == null) {
            if (current.steps().get(0) instanceof MembershipStep.Remove remove) {
                remove(term, current, remove);
            } else {
                advanceAnyAddition(term, current);
            }
        }
    }

    /** Proposes the cluster's first replicated membership, once all disk ids are known. */
    private void proposeInitialMembership(long term) {
        Enrollment enrollment = registry.enrollment();
        boolean isComplete =
                enrollment.knowsAllDisks()
                        && Set.copyOf(voters())
                                .equals(
                                        enrollment.members().stream()
                                                .map(Peers::of)
                                                .collect(Collectors.toSet()));
        if (isComplete && log.read(LockStateMachine::format) >= Snapshot.MEMBERSHIP_FORMAT) {
            propose(
                    term,
                    Membership.of(
                            enrollment.members().stream().map(this::withClientAddress).toList()));
        }
    }

    /** Fills in the client address from the configuration, since older versions did not save it. */
    private MemberRecord withClientAddress(MemberRecord member) {
        return settings.members().stream()
                .filter(configured -> configured.id().equals(member.id()))
                .findFirst()
                .map(configured -> member.withClientAddress(configured.clientAddress()))
                .orElse(member);
    }

    private List<PeerId> voters() {
        return NodeInternals.voters(group.node());
    }

    private void propose(long term, Membership next) {
        log.propose(term, new Command.SetMembership(next), verdict -> {});
    }

    /**
     * Advances the addition of whichever new member is ready, so that a member that is down does
     * not block the others. The chosen addition moves to the front of the pending steps.
     */
    private void advanceAnyAddition(long term, Membership current) {
        List<MembershipStep.Add> additions = current.nextAdditions();
        List<PeerId> voters = voters();
        for (MembershipStep.Add add : additions) {
            if (voters.contains(Peers.of(add.member()))) {
                // The new member is already a voter. Record that even if the member is down.
                changeVoters(term, current.withFirst(add), add.member(), /* isAddition= */ true);
                return;
            }
        }
        Map<String, Answer> answers =
                newcomers.ask(
                        additions.stream()
                                .map(MembershipStep.Add::member)
                                .collect(
                                        Collectors.toMap(
                                                MemberRecord::id,
                                                member -> Peers.endpoint(member.raftAddress()))));
        for (MembershipStep.Add add : additions) {
            Answer answer = answers.getOrDefault(add.member().id(), Answer.none("no answer"));
            if (advanceAddition(term, current.withFirst(add), add.member(), answer)) {
                return;
            }
        }
    }

    /** Takes the next step of the first addition; returns false if its node is not ready for it. */
    private boolean advanceAddition(
            long term, Membership current, MemberRecord member, Answer answer) {
        Introduction introduction = answer.introduction();
        if (introduction == null || !introduction.nodeId().equals(member.id())) {
            logWait(
                    member,
                    introduction == null
                            ? answer.failure()
                            : "node " + introduction.nodeId() + " answers");
            return false;
        }
        String disk = introduction.enrollment().disk();
        String obstacle =
                newcomers.formatObstacle(
                        member.id(), member.raftAddress(), log.read(LockStateMachine::format));
        if (!obstacle.isEmpty()) {
            logWait(member, obstacle);
        } else if (member.disk().isEmpty()) {
            if (introduction.enrollment().state() == State.WAITING) {
                propose(term, withDisk(current, disk));
                return true;
            }
            if (introduction.enrollment().isMember()) {
                logWait(member, "it already has cluster data, but needs an empty data directory");
            } else {
                logWait(member, "it has not found the cluster yet");
            }
        } else if (!member.disk().equals(disk)) {
            logWait(member, "it has returned with a different disk: cancel, and add it again");
        } else if (introduction.enrollment().isMember()) {
            lastWaitReasons.remove(member.id());
            changeVoters(term, current, member, /* isAddition= */ true);
            return true;
        } else {
            logWait(member, "it has not learnt of its addition yet");
        }
        return false;
    }

    /** Returns why this node does not replicate to a new member, or empty if it tries to. */
    private Optional<String> waitReason(String memberId) {
        return changingMemberId == null || changingMemberId.equals(memberId)
                ? Optional.ofNullable(lastWaitReasons.get(memberId))
                : Optional.of(
                        "members join one at a time, and %s is first".formatted(changingMemberId));
    }

    private void logWait(MemberRecord member, String reason) {
        if (!reason.equals(lastWaitReasons.put(member.id(), reason))) {
            LOG.info("Waits for {} at {}: {}", member.id(), member.raftAddress(), reason);
        }
    }

    private void remove(long term, Membership current, MembershipStep.Remove step) {
        MemberRecord member = current.voter(step.id()).orElseThrow();
        // Voters may have failed since the change was accepted. A cancelled addition is listed as a
        // voter, but counts only if the engine has made it one.
        List<PeerId> peers = voters();
        Membership voting =
                Membership.of(
                        current.voters().stream()
                                .filter(
                                        voter ->
                                                voter.equals(member)
                                                        || peers.contains(Peers.of(voter)))
                                .toList());
        String obstacle =
                ChangePlan.reasonToRefuseRemoval(voting, step.id(), workingVoterIds(current, ""));
        if (obstacle != null) {
            logWait(member, obstacle);
        } else if (Peers.of(member).equals(group.node().getNodeId().getPeerId())) {
            // The next leader removes this node. A new voter has the whole log, but until it has
            // applied it, it would slow the handover and send clients to the wrong leader.
            if (ownRemovalTerm != term) {
                ownRemovalTerm = term;
                catchUpDeadline = Polling.deadlineIn(CATCH_UP_TIMEOUT);
            }
            if (group.steadyVoters().size() >= current.voters().size() - 1
                    || catchUpDeadline.getAsBoolean()) {
                group.transferLeadership();
            }
        } else {
            changeVoters(term, current, member, /* isAddition= */ false);
        }
    }

    /**
     * Has the engine add or remove a voter, and records the change once a majority has confirmed
     * it.
     */
    private void changeVoters(
            long term, Membership current, MemberRecord member, boolean isAddition) {
        // Repeating a completed change is harmless: the engine confirms it again. Use a set,
        // because the engine would count a duplicate peer twice.
        Set<PeerId> newVoters = new LinkedHashSet<>(voters());
        if (isAddition) {
            newVoters.add(Peers.of(member));
        } else {
            newVoters.remove(Peers.of(member));
        }
        Closure done =
                status ->
                        execute(
                                () -> {
                                    changingMemberId = null;
                                    if (status.isOk()) {
                                        onChangeConfirmed(term, current, member, isAddition);
                                    } else {
                                        LOG.debug("Retrying {}: {}", member, status);
                                    }
                                });
        group.node().changePeers(new Configuration(newVoters), done);
        changingMemberId = member.id();
    }

    private void onChangeConfirmed(
            long term, Membership current, MemberRecord member, boolean isAddition) {
        confirmedMembership = current;
        LOG.info("{} {}", member.id(), isAddition ? "votes" : "has no vote any more");
        propose(term, current.afterNext());
    }

    /**
     * Sends an introduction to a removed node, which learns of its removal and shuts down. A node
     * that is down finds out at its next start.
     */
    private void notifyRemoved(MemberRecord removedMember) {
        if (!removedMember.id().equals(settings.nodeId())) {
            Answer _ = newcomers.ask(removedMember.id(), removedMember.raftAddress());
        }
    }
}
