package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.membership.Bootstrap.Step;
import io.raftlock.server.raft.membership.Enrollment.State;
import io.raftlock.server.raft.storage.BootstrapPermit;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Joins a node to its cluster before the Raft engine starts, by polling the peers and taking the
 * steps that {@link Bootstrap} chooses. Until a new node is invited to a cluster, it saves nothing
 * but its disk id. Used by the thread that starts the node; only the {@link #registry()} is shared
 * with other threads.
 */
public final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

    private static final long RETRY_MILLIS = 100;
    private static final long RIVAL_SEARCH_MILLIS = 2_000;
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** How long a node with a changed address looks for a member that knows the new address. */
    private static final Duration ADDRESS_TIMEOUT = Duration.ofSeconds(5);

    private final GroupSettings settings;
    private final Member ownMember;
    private final Path root;
    private final MemberRegistry registry;
    private final Rivals rivals;
    private final ScheduledExecutorService rivalSearch = new TimerThread("raft-rivals");
    private final Runnable onWaiting;
    private @Nullable DataDirectory openDirectory;
    private List<Answer> successorCheckAnswers = List.of();
    private String lastWaitMessage = "";
    private long lastLogNanos;

    /**
     * Reads the node's {@link Enrollment}, its saved record of the cluster's membership. Writes
     * nothing.
     *
     * @param onRemoved called when the node learns that it was removed from its cluster, or has a
     *     {@link #reasonToYield}
     * @param onWaiting called repeatedly while the node waits for other members
     */
    public Joining(GroupSettings settings, Runnable onRemoved, Runnable onWaiting)
            throws NodeStartException {
        this.settings = settings;
        this.onWaiting = onWaiting;
        this.root = settings.storage().directory();
        this.registry =
                new MemberRegistry(
                        settings.cluster(),
                        settings.nodeId(),
                        this::mayBootstrap,
                        readEnrollment(),
                        this::save,
                        onRemoved);
        rivals =
                new Rivals(
                        settings.cluster(),
                        settings.members().stream()
                                .map(member -> member.id() + " " + member.raftAddress())
                                .toList(),
                        DataDirectory.rivals(root),
                        nodes -> directory().saveRivals(nodes));
        ownMember = settings.self();
        registry.setMeetingListener(
                peer -> {
                    rivals.met(registry.enrollment(), peer);
                    if (!rivals.toYieldTo(registry.enrollment()).isEmpty()) {
                        onRemoved.run();
                    }
                });
    }

    private boolean mayBootstrap() {
        return settings.mayBootstrap() || BootstrapPermit.isIn(root);
    }

    /** Returns why this node must stop in favour of another cluster, if it must. */
    public Optional<String> reasonToYield() {
        if (registry.isSuperseded()) {
            return Optional.of(StartErrors.superseded(settings));
        }
        List<String> nodes = rivals.toYieldTo(registry.enrollment());
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(StartErrors.rivalled(settings, nodes));
    }

    public MemberRegistry registry() {
        return registry;
    }

    private Enrollment readEnrollment() throws NodeStartException {
        List<MemberRecord> configuredMembers = settings.memberRecords();
        Enrollment newEnrollment =
                new Enrollment(State.EMPTY, Enrollment.randomId(), "", configuredMembers);
        Optional<Enrollment> saved = savedEnrollment();
        if (saved.isPresent()) {
            Enrollment storedEnrollment = saved.get();
            if (storedEnrollment.state() == State.WAITING) {
                return new Enrollment(
                        State.WAITING, storedEnrollment.disk(), "", configuredMembers);
            }
            if (storedEnrollment.state() == State.REMOVED) {
                throw StartErrors.forGood(StartErrors.removed(settings));
            }
            if (storedEnrollment.state() == State.SUPERSEDED) {
                throw StartErrors.forGood(StartErrors.superseded(settings));
            }
            return storedEnrollment.isMember() || storedEnrollment.hasSameAddresses(newEnrollment)
                    ? storedEnrollment
                    : newEnrollment;
        }
        return DataDirectory.hasVoted(root) ? legacyEnrollment(newEnrollment) : newEnrollment;
    }

    private Optional<Enrollment> savedEnrollment() throws NodeStartException {
        return DataDirectory.membership(
                root, settings.cluster(), settings.nodeId(), Enrollment::parse);
    }

    /**
     * Returns the enrollment of a node whose cluster predates disk and cluster ids. Each member
     * generates its own disk id, and the members then exchange them.
     */
    private Enrollment legacyEnrollment(Enrollment newEnrollment) {
        String self = settings.nodeId();
        List<MemberRecord> members = newEnrollment.membersWithDisk(self, newEnrollment.disk());
        // Only one member generates the cluster id, so that all agree on it.
        String clusterId = Bootstrap.isInviter(self, newEnrollment) ? Enrollment.randomId() : "";
        return newEnrollment.withState(State.MEMBER, clusterId, members);
    }

    private void save(Enrollment enrollment) throws IOException, NodeStartException {
        DataDirectory dataDirectory = directory();
        // The directory was not locked while the node waited, so another process may have
        // written data to it.
        if (!registry.enrollment().isMember() && DataDirectory.hasVoted(root)) {
            throw StartErrors.noLongerEmpty(settings);
        }
        dataDirectory.saveMembership(enrollment.text());
    }

    private synchronized DataDirectory directory() throws NodeStartException {
        if (openDirectory == null) {
            openDirectory = DataDirectory.open(root, settings.cluster(), settings.nodeId());
        }
        return openDirectory;
    }

    /** Closes the data directory if it is open. */
    public synchronized void close() {
        rivalSearch.shutdown();
        if (openDirectory != null) {
            openDirectory.close();
        }
    }

    /**
     * Waits until the node has durably become a member, and returns its data directory. The node
     * may turn out to have a {@link #reasonToYield}.
     *
     * @param server the Raft server, which serves only introductions in the meantime
     * @param isStopped returns whether to give up
     * @throws NodeStartException if the node must not become a member, or is stopped
     */
    public DataDirectory join(NettyRpcServer server, BooleanSupplier isStopped)
            throws NodeStartException {
        if (!registry.enrollment().isMember()) {
            server.init(null);
            try (Inquiry inquiry = new Inquiry(settings, ownMember)) {
                bootstrap(inquiry, isStopped);
                if (registry.enrollment().version() > 0) {
                    // The cluster that has added this node would not tell a stranger.
                    refuseOutdated(inquiry, configuredPeers());
                }
            } catch (IOException failure) {
                throw DataDirectory.unusable(root, failure);
            }
        }
        // Lock the directory before checking the address, so that a second process is told that the
        // directory is in use, even if its address is wrong too.
        DataDirectory dataDirectory = directory();
        BootstrapPermit.useUp(root);
        successorCheckAnswers.forEach(
                answer -> answer.ifIntroduced(registry::checkClusterRelation));
        if (registry.enrollment().isMember()
                && registry.enrollment().version() > 0
                && !isAtKnownAddress()) {
            confirmNewAddress(isStopped);
        }
        if (rivals.isOutnumbered(registry.enrollment())) {
            LOG.warn(
                    "The cluster of this node has no majority of \"members\", so it stops if one of the others belongs to another cluster: add them with \"raft-lock members add\", or correct the list");
            if (registry.others().isEmpty()) {
                // A cluster of one serves as soon as its engine runs. Each node answers before it
                // asks, so nodes that start together cannot miss each other.
                server.init(null);
                lookForRivals();
            }
            rivalSearch.scheduleWithFixedDelay(
                    this::lookForRivals,
                    RIVAL_SEARCH_MILLIS,
                    RIVAL_SEARCH_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
        return dataDirectory;
    }

    /** Asks the configured members, since the engine contacts only those of its own cluster. */
    private void lookForRivals() {
        if (!rivals.isOutnumbered(registry.enrollment())) {
            rivalSearch.shutdown();
            return;
        }
        try (Inquiry inquiry = new Inquiry(settings, ownMember)) {
            for (Answer answer : inquiry.ask(configuredPeers(), registry.own()).values()) {
                if (!rivalSearch.isShutdown()) {
                    answer.ifIntroduced(registry::checkClusterRelation);
                }
            }
        }
    }

    /**
     * Asks the other nodes whether this cluster has a successor: a restored cluster that replaces
     * it. This happens before the engine starts, so that members of a replaced cluster cannot elect
     * a leader first. A running member of the same cluster has already made this check, so once
     * such a member answers, the remaining answers are not awaited. Writes nothing: {@link #join}
     * acts on the answers.
     *
     * <p>Also refuses to start beside members that are too old.
     *
     * <p>Must be called before the node binds its port. A bound port does not respond until the
     * engine runs, so nodes that start together would wait for each other.
     */
    public void lookForSuccessor() throws NodeStartException {
        Enrollment ownEnrollment = registry.enrollment();
        Map<String, Endpoint> nodes = new HashMap<>(configuredPeers());
        ownEnrollment.members().stream()
                .filter(member -> !member.id().equals(settings.nodeId()))
                .forEach(member -> nodes.put(member.id(), Peers.endpoint(member.raftAddress())));
        if (!ownEnrollment.isMember() || nodes.isEmpty()) {
            return;
        }
        try (Inquiry inquiry = new Inquiry(settings, ownMember)) {
            successorCheckAnswers =
                    List.copyOf(
                            inquiry.askUntil(
                                            nodes,
                                            registry.own(),
                                            answer ->
                                                    answer.isFromMemberOf(ownEnrollment.cluster()))
                                    .values());
            refuseOutdated(inquiry, nodes);
        }
    }

    private void refuseOutdated(Inquiry inquiry, Map<String, Endpoint> nodes)
            throws NodeStartException {
        List<String> outdated = inquiry.outdated(nodes, registry.own());
        if (!outdated.isEmpty()) {
            throw StartErrors.outdatedMembers(settings, outdated);
        }
    }

    private boolean isAtKnownAddress() {
        return ownRecord().isPresent();
    }

    /** Returns the member record that matches this node's id, disk and configured address. */
    private Optional<MemberRecord> ownRecord() {
        Enrollment enrollment = registry.enrollment();

        return enrollment.members().stream()
                .filter(member -> member.id().equals(settings.nodeId()))
                .filter(member -> member.disk().equals(enrollment.disk()))
                .filter(member -> member.raftAddress().equals(ownMember.raftAddress()))
                .findFirst();
    }

    /**
     * Fetches the membership from peers, in case this node missed the change of its own address.
     *
     * @throws NodeStartException if the cluster still has a different address for this node
     */
    private void confirmNewAddress(BooleanSupplier isStopped) throws NodeStartException {
        BooleanSupplier deadlinePassed = Polling.deadlineIn(ADDRESS_TIMEOUT);
        try (Inquiry inquiry = new Inquiry(settings, ownMember)) {
            while (!isAtKnownAddress()) {
                for (Answer answer : inquiry.ask(configuredPeers(), registry.own()).values()) {
                    answer.ifIntroduced(registry::learnMembersOf);
                }
                if (deadlinePassed.getAsBoolean()) {
                    throw StartErrors.addressMismatch(
                            settings.nodeId(),
                            ownMember.raftAddress(),
                            recordedAddress().orElse("no address"));
                }
                pause(isStopped);
            }
        }
    }

    private Optional<String> recordedAddress() {
        return registry.enrollment().member(settings.nodeId()).map(MemberRecord::raftAddress);
    }

    /** Returns this node's peer id in the engine. The node must be a member. */
    public PeerId self() {
        return ownRecord().map(Peers::of).orElse(ownMember.peer());
    }

    /**
     * Returns the initial voters of a new cluster; the configuration in an existing log takes
     * precedence. A node that was added later gets an empty configuration, so it does not vote
     * until it hears from the leader.
     */
    public Configuration firstMembers() {
        Enrollment enrollment = registry.enrollment();
        return enrollment.version() > 0
                ? new Configuration()
                : new Configuration(enrollment.members().stream().map(Peers::of).toList());
    }

    /**
     * Checks the configured members against the voters in the Raft log, unless this node already
     * has a replicated membership. Also saves the enrollment if the directory comes from a version
     * that saved none.
     *
     * @throws NodeStartException if this node is not in the log
     */
    public void checkMembers(Set<String> votersInLog) throws NodeStartException {
        if (registry.enrollment().version() == 0) {
            MemberCheck.check(settings, votersInLog, recordedAddress().orElse(""));
        }
        if (savedEnrollment().isEmpty()) {
            try {
                registry.saveAndAdopt(registry.enrollment());
            } catch (IOException failure) {
                throw DataDirectory.unusable(root, failure);
            }
        }
    }

    private void bootstrap(Inquiry inquiry, BooleanSupplier isStopped)
            throws NodeStartException, IOException {

        while (!registry.enrollment().isMember() && !registry.isSuperseded()) {
            Enrollment ownEnrollment = registry.enrollment();
            Step step =
                    new Bootstrap(settings.nodeId(), Enrollment::randomId, mayBootstrap())
                            .next(
                                    ownEnrollment,
                                    inquiry.ask(configuredAndDiscoveredPeers(), registry.own()));
            switch (step) {
                case Step.Join join -> registry.saveAndAdopt(ownEnrollment, join.member());
                case Step.Invite invite -> {
                    registry.saveAndAdopt(ownEnrollment, invite.draft());
                    List<String> declining =
                            Bootstrap.declining(
                                    inquiry.ask(configuredPeers(), registry.invitation()),
                                    invite.draft().cluster());
                    if (!declining.isEmpty()) {
                        logAndPause(
                                "A new cluster needs the permission of all its members: run \"raft-lock bootstrap\" on "
                                        + String.join(", ", declining),
                                isStopped);
                    }
                }
                case Step.Refuse refusal -> throw StartErrors.lostDisk(settings, refusal.member());
                case Step.Wait wait ->
                        logAndPause(
                                "A new cluster needs all its members once: node %s waits for %s"
                                        .formatted(settings.nodeId(), wait.description()),
                                isStopped);
                case Step.AwaitCluster _ -> logAndPause(noClusterMessage(), isStopped);
                case Step.AwaitAddition addition -> {
                    registry.saveAndAdopt(
                            ownEnrollment,
                            ownEnrollment.withState(State.WAITING, "", ownEnrollment.members()));
                    logAndPause(
                            addition.expectedAddress().isEmpty()
                                    ? notAddedMessage()
                                    : pendingAdditionMessage(addition.expectedAddress()),
                            isStopped);
                }
            }
        }
        LOG.info(
                "Node {} is a member of cluster {}, whose id is {}",
                settings.nodeId(),
                settings.cluster(),
                registry.enrollment().cluster());
    }

    private String noClusterMessage() {
        return ("Node %s has no data in %s, and finds no member of its cluster: mount its volume, start a member that has its data, or restore a backup."
                        + " To begin a new cluster instead, %s")
                .formatted(
                        settings.nodeId(),
                        root,
                        mayBootstrap()
                                ? "empty that directory"
                                : "run \"raft-lock bootstrap\" on every member, or start them once with \"bootstrap: true\"");
    }

    private String pendingAdditionMessage(String expectedAddress) {
        if (!expectedAddress.equals(ownMember.raftAddress())) {
            return "The cluster awaits node %s at %s, not at %s: correct \"members\", or run \"raft-lock members update %s --raft %s\""
                    .formatted(
                            ownMember.id(),
                            expectedAddress,
                            ownMember.raftAddress(),
                            ownMember.id(),
                            ownMember.raftAddress());
        }
        return "Node %s waits until its cluster adds it".formatted(settings.nodeId());
    }

    private String notAddedMessage() {
        return "Node %s is not a member of its cluster yet: add it with \"raft-lock members add %s --raft %s --client %s\""
                .formatted(
                        ownMember.id(),
                        ownMember.id(),
                        ownMember.raftAddress(),
                        ownMember.clientAddress());
    }

    private Map<String, Endpoint> configuredPeers() {
        return settings.members().stream()
                .filter(member -> !member.id().equals(settings.nodeId()))
                .collect(Collectors.toMap(Member::id, member -> member.peer().getEndpoint()));
    }

    /**
     * Returns the configured peers and any member that has connected to this node and lists it as a
     * member. A cluster that has grown or moved may run on nodes missing from the configuration.
     */
    private Map<String, Endpoint> configuredAndDiscoveredPeers() {
        Map<String, Endpoint> nodes = new HashMap<>(configuredPeers());
        registry.discoveredPeer()
                .flatMap(peer -> peer.enrollment().member(peer.nodeId()))
                .ifPresent(
                        member ->
                                nodes.putIfAbsent(
                                        member.id(), Peers.endpoint(member.raftAddress())));
        return nodes;
    }

    private void logAndPause(String message, BooleanSupplier isStopped) throws NodeStartException {
        onWaiting.run();
        boolean isNew = !message.equals(lastWaitMessage);
        if (isNew || System.nanoTime() - lastLogNanos >= LOG_INTERVAL.toNanos()) {
            LOG.info(message);
            lastWaitMessage = message;
            lastLogNanos = System.nanoTime();
        }
        pause(isStopped);
    }

    private void pause(BooleanSupplier isStopped) throws NodeStartException {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (isStopped.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new NodeStartException("stopped before the cluster was bootstrapped");
        }
    }
}
