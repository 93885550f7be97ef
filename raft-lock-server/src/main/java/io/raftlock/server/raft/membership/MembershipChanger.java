package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Enrollment.State;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Carries out changes of the membership while this node leads, whoever led when they began: each
 * step is tried until the engine confirms it, and then recorded. Owned by a thread of its own,
 * which may wait for other nodes.
 */
public final class MembershipChanger implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanger.class);

    private static final long TURN_MILLIS = 200;
    private static final int MAX_REQUESTS = 16;

    /** The group in which this node takes part. */
    public interface Group {
        /** Returns the term in which this node leads, or 0. */
        long leaderTerm();

        Membership membership();

        /** Returns the format that all members read. */
        int format();

        /** Returns the running engine. */
        Node node();

        void propose(long term, Command command, Consumer<Verdict> verdict);

        /** Transfers leadership to another member, if any takes it in time. */
        void transferLeadership();

        /** Starts to transfer leadership to that voter. */
        void transferLeadership(String memberId);

        /** Returns the members as this node sees them. */
        List<Response.MemberView> members();
    }

    private final GroupSettings settings;
    private final MemberRegistry registry;
    private final Group group;
    private final AtomicInteger requests = new AtomicInteger();
    private final ScheduledThreadPoolExecutor thread;
    private final Newcomers newcomers;
    private final ClientAddressGuard addressGuard;

    // Owned by the thread.
    private boolean isTurnSet;
    private boolean isEngineBusy;

    /** The membership whose first step the engine has done, so that it only has to be recorded. */
    private @Nullable Membership confirmed;

    /** Why each member that is being added is waited for, as last logged. */
    private final Map<String, String> loggedWaits = new HashMap<>();

    public MembershipChanger(GroupSettings settings, MemberRegistry registry, Group group) {
        this.settings = settings;
        this.registry = registry;
        this.group = group;
        newcomers = new Newcomers(settings, registry);
        addressGuard = new ClientAddressGuard(settings.nodeId(), group::transferLeadership);
        thread =
                new ScheduledThreadPoolExecutor(
                        1,
                        task -> {
                            Thread made = new Thread(task, "raft-members");
                            made.setDaemon(true);
                            return made;
                        });
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    // -- any thread

    /** Looks for something to do, as this node has begun to lead. */
    public void wake() {
        execute(this::turn);
    }

    /** The replicated state has another membership. */
    public void changed(Membership membership) {
        execute(
                () -> {
                    List<MemberRecord> before = registry.now().members();
                    registry.update(membership);
                    before.stream()
                            .filter(member -> membership.member(member.id()).isEmpty())
                            .forEach(this::sayFarewell);
                    turn();
                });
    }

    /** Starts the change if it is possible. */
    public void request(MembershipChange change, Consumer<Response> answer) {
        if (requests.incrementAndGet() > MAX_REQUESTS) {
            requests.decrementAndGet();
            answer.accept(new Response.Refused(ErrorCode.BUSY, "too many changes at once"));
            return;
        }
        execute(
                () -> {
                    requests.decrementAndGet();
                    try {
                        start(change, answer);
                    } catch (RuntimeException failure) {
                        answer.accept(new Response.Unknown(String.valueOf(failure.getMessage())));
                        throw failure;
                    }
                },
                () -> answer.accept(new Response.NotLeader("")));
    }

    private void execute(Runnable task) {
        execute(task, () -> LOG.debug("The node stops"));
    }

    /** Runs the first task on the thread, or the second one at once if the thread has ended. */
    private void execute(Runnable task, Runnable ended) {
        try {
            thread.execute(
                    () -> {
                        try {
                            task.run();
                        } catch (RuntimeException failure) {
                            LOG.warn("Retrying a membership change", failure);
                            setTurn();
                        }
                    });
        } catch (RejectedExecutionException stopped) {
            ended.run();
        }
    }

    @Override
    public void close() {
        execute(newcomers::close);
        thread.shutdown();
    }

    // -- requests

    private void start(MembershipChange change, Consumer<Response> answer) {
        long term = group.leaderTerm();
        Membership now = group.membership();
        if (term == 0) {
            answer.accept(new Response.NotLeader(""));
            return;
        }
        if (!now.isKnown()) {
            answer.accept(
                    refused(
                            "the cluster does not store its membership yet: upgrade all nodes, and"
                                    + " try again when all are up"));
            return;
        }
        ChangePlan plan = plan(now, change);
        if (plan instanceof ChangePlan.Refusal refusal) {
            answer.accept(refused(refusal.reason()));
        } else if (plan instanceof ChangePlan.Next next) {
            start(term, next, answer);
        } else {
            answer.accept(new Response.ChangeAccepted(now.version()));
        }
    }

    private ChangePlan plan(Membership now, MembershipChange change) {
        ChangePlan plan = ChangePlan.of(now, change, alive(now));
        if (plan instanceof ChangePlan.Next && change instanceof MembershipChange.Update update) {
            return ClientAddressGuard.objectionToUpdate(group.members(), update.member())
                    .<ChangePlan>map(ChangePlan.Refusal::new)
                    .orElse(plan);
        }
        return plan;
    }

    private void start(long term, ChangePlan.Next next, Consumer<Response> answer) {
        Membership changed = next.membership();
        if (next.newcomer() != null) {
            Newcomers.Check check = newcomers.check(next.newcomer());
            if (!check.objection().isEmpty()) {
                answer.accept(refused(check.objection()));
                return;
            }
            changed = withDisk(changed, check.disk());
        }
        LOG.info("The members are changed: {}", changed.steps());
        group.propose(
                term,
                new Command.SetMembership(changed),
                verdict -> answer.accept(response(verdict)));
    }

    private Response response(Verdict verdict) {
        return switch (verdict.kind()) {
            case DONE ->
                    ((Verdict.Done) verdict).outcome() instanceof Outcome.Done
                            ? new Response.ChangeAccepted(group.membership().version())
                            : refused("the membership has just changed: check it, and try again");
            case NOT_LEADER -> new Response.NotLeader("");
            case BUSY -> new Response.Refused(ErrorCode.BUSY, "the leader is busy: try again");
            case UNKNOWN -> new Response.Unknown(((Verdict.Unknown) verdict).why());
        };
    }

    private static Response refused(String why) {
        return new Response.Refused(ErrorCode.CHANGE_REFUSED, why);
    }

    private Set<String> alive(Membership now) {
        try {
            List<PeerId> answering = group.node().listAlivePeers();
            return now.voters().stream()
                    .filter(voter -> answering.contains(Peers.of(voter)))
                    .map(MemberRecord::id)
                    .collect(Collectors.toSet());
        } catch (IllegalStateException leadsNoMore) {
            return Set.of();
        }
    }

    /** Returns the membership with the disk of the node that is added first. */
    private static Membership withDisk(Membership membership, String disk) {
        List<MembershipStep> steps = new ArrayList<>(membership.steps());
        MembershipStep.Add add = (MembershipStep.Add) steps.get(0);
        steps.set(0, new MembershipStep.Add(add.member().withDisk(disk)));
        return membership.withSteps(steps);
    }

    // -- steps

    private void setTurn() {
        if (!isTurnSet && !thread.isShutdown()) {
            isTurnSet = true;
            thread.schedule(
                    () -> {
                        isTurnSet = false;
                        wake();
                    },
                    TURN_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void turn() {
        long term = group.leaderTerm();
        Membership now = group.membership();
        // While the log is replayed, the state has addresses of the past.
        if (now.isKnown()
                && now.version() >= registry.now().version()
                && addressGuard.check(group.members(), term, System.nanoTime())) {
            setTurn();
        }
        if (term == 0 || (now.isKnown() && now.steps().isEmpty())) {
            loggedWaits.clear();
            newcomers.close();
            return;
        }
        setTurn();
        if (!now.isKnown()) {
            proposeFirst(term);
            return;
        }
        // Without a new entry, the engine can wait for ever for a node that has caught up already.
        group.propose(term, new Command.Stamp(), verdict -> {});
        if (confirmed != null && confirmed.version() == now.version()) {
            propose(term, confirmed.afterNext());
        } else if (!isEngineBusy) {
            if (now.steps().get(0) instanceof MembershipStep.Remove remove) {
                remove(term, now, remove);
            } else {
                addAny(term, now);
            }
        }
    }

    /** Sets the membership of a cluster that has none yet, once all disks are known. */
    private void proposeFirst(long term) {
        Enrollment own = registry.now();
        boolean isComplete =
                own.members().stream().noneMatch(member -> member.disk().isEmpty())
                        && Set.copyOf(voters())
                                .equals(
                                        own.members().stream()
                                                .map(Peers::of)
                                                .collect(Collectors.toSet()));
        if (isComplete && group.format() >= Snapshot.MEMBERSHIP_FORMAT) {
            propose(term, Membership.of(own.members().stream().map(this::withClient).toList()));
        }
    }

    /** Versions that did not save the client addresses have them in their configuration. */
    private MemberRecord withClient(MemberRecord member) {
        return settings.members().stream()
                .filter(configured -> configured.id().equals(member.id()))
                .findFirst()
                .map(
                        configured ->
                                new MemberRecord(
                                        member.id(),
                                        member.disk(),
                                        member.incarnation(),
                                        member.raftAddress(),
                                        configured.clientAddress()))
                .orElse(member);
    }

    private List<PeerId> voters() {
        return NodeInternals.voters(group.node());
    }

    private void propose(long term, Membership next) {
        group.propose(term, new Command.SetMembership(next), verdict -> {});
    }

    /** Goes on with whichever new member is there, so that a missing one holds up no other. */
    private void addAny(long term, Membership now) {
        List<MembershipStep.Add> additions = now.nextAdditions();
        List<PeerId> voters = voters();
        for (MembershipStep.Add add : additions) {
            if (voters.contains(Peers.of(add.member()))) {
                // It has its vote already, which is recorded even if its node is gone.
                change(term, now.withFirst(add), add.member(), true);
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
            if (add(term, now.withFirst(add), add.member(), answer)) {
                return;
            }
        }
    }

    /** Takes the next step of the first addition; returns false if its node is not ready for it. */
    private boolean add(long term, Membership now, MemberRecord member, Answer answer) {
        Introduction found = answer.introduction();
        if (found == null || !found.nodeId().equals(member.id())) {
            await(member, found == null ? answer.failure() : "node " + found.nodeId() + " answers");
            return false;
        }
        String disk = found.enrollment().disk();
        if (member.disk().isEmpty()) {
            if (found.enrollment().state() == State.WAITING) {
                propose(term, withDisk(now, disk));
                return true;
            }
            if (found.enrollment().isMember()) {
                await(member, "it already has cluster data, but needs an empty data directory");
            }
        } else if (!member.disk().equals(disk)) {
            await(member, "it has returned with a different disk: cancel, and add it again");
        } else if (found.enrollment().isMember()) {
            loggedWaits.remove(member.id());
            change(term, now, member, true);
            return true;
        }
        return false;
    }

    private void await(MemberRecord member, String why) {
        if (!why.equals(loggedWaits.put(member.id(), why))) {
            LOG.info("Waits for {} at {}: {}", member.id(), member.raftAddress(), why);
        }
    }

    private void remove(long term, Membership now, MembershipStep.Remove step) {
        MemberRecord member = now.voter(step.id()).orElseThrow();
        if (Peers.of(member).equals(group.node().getNodeId().getPeerId())) {
            // The next leader removes this node.
            group.transferLeadership();
        } else {
            change(term, now, member, false);
        }
    }

    /** Has the engine add or remove a voter, and records it when a majority has confirmed it. */
    private void change(long term, Membership now, MemberRecord member, boolean isAdded) {
        // If the engine has done it before, it confirms that. It would count a peer twice that is
        // added twice.
        Set<PeerId> next = new LinkedHashSet<>(voters());
        if (isAdded) {
            next.add(Peers.of(member));
        } else {
            next.remove(Peers.of(member));
        }
        Closure done =
                status ->
                        execute(
                                () -> {
                                    isEngineBusy = false;
                                    if (status.isOk()) {
                                        done(term, now, member, isAdded);
                                    } else {
                                        LOG.debug("{} is tried again: {}", member, status);
                                    }
                                });
        group.node().changePeers(new Configuration(next), done);
        isEngineBusy = true;
    }

    private void done(long term, Membership now, MemberRecord member, boolean isAdded) {
        confirmed = now;
        LOG.info("{} {}", member.id(), isAdded ? "votes" : "has no vote any more");
        propose(term, now.afterNext());
    }

    /**
     * Introduces this node to one that was removed, which learns from that that it has to end. If
     * it is down, it learns so when it starts.
     */
    private void sayFarewell(MemberRecord removed) {
        if (!removed.id().equals(settings.nodeId())) {
            Answer unused = newcomers.ask(removed.id(), removed.raftAddress());
        }
    }
}
