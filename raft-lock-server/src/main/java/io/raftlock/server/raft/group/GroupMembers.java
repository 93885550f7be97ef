package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.GraceKeeper;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.membership.JoinWatch;
import io.raftlock.server.raft.membership.Joining;
import io.raftlock.server.raft.membership.Lineage;
import io.raftlock.server.raft.membership.MemberRegistry;
import io.raftlock.server.raft.membership.MemberViews;
import io.raftlock.server.raft.membership.MembershipChanger;
import io.raftlock.server.raft.membership.StartErrors;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.PeerPings;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.server.raft.transport.ReplicationTrace;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tracks and changes the group's membership on this node. Reports no members until {@link #open} is
 * called. Thread-safe.
 */
final class GroupMembers implements LogListener, AutoCloseable {
    private final GroupSettings settings;
    private final FatalHandler fatalHandler;

    // The next five fields are null until startup sets them, and are never cleared.

    /** Joins the cluster at startup, and holds the member registry until the node stops. */
    private volatile @Nullable Joining joining;

    private volatile @Nullable MembershipChanger changer;
    private volatile @Nullable MemberViews views;
    private volatile @Nullable GraceKeeper graceKeeper;
    private volatile @Nullable JoinWatch joinWatch;

    /**
     * Whether the node has finished joining. A node must stop when it has to yield to another
     * cluster. If the node has not joined yet, startup fails; otherwise, the fatal handler is
     * called.
     */
    private volatile boolean hasJoined;

    private final AtomicBoolean isEnding = new AtomicBoolean();

    /**
     * Creates an instance with no members.
     *
     * @param fatalHandler stops the node if it is removed from its cluster or must yield to
     *     another; also notified while the node waits for other members
     */
    GroupMembers(GroupSettings settings, FatalHandler fatalHandler) {
        this.settings = settings;
        this.fatalHandler = fatalHandler;
    }

    /** Reads the membership from the data directory, without writing anything. */
    Joining open(LeaderLog log, MembershipChanger.Group group, Replication replication)
            throws NodeStartException {
        joining = new Joining(settings, this::onRemoved, fatalHandler::waiting);
        changer = new MembershipChanger(settings, joining.registry(), log, group, replication);
        return joining;
    }

    /** Exchanges client addresses with the peers, and learns which of them answer. */
    void watchPeers(MemberRegistry registry, PeerPings pings) throws NodeStartException {
        String clientAddress = settings.self().clientAddress();
        pings.advertise(clientAddress);
        views = new MemberViews(settings.nodeId(), clientAddress, registry, pings);
    }

    /** Starts to report if this node, whose engine is running, makes no progress towards a vote. */
    void watchJoin(Node node, ReplicationTrace leaderRequests) {
        JoinWatch watch = new JoinWatch(settings.nodeId(), node, leaderRequests);
        watch.start();
        joinWatch = watch;
    }

    ClusterView view(Membership appliedMembership) {
        return views == null ? MemberViews.NONE : views.of(appliedOrSaved(appliedMembership));
    }

    SortedMap<String, PeerId> voters(Membership appliedMembership) {
        return views == null
                ? Collections.emptySortedMap()
                : views.voters(appliedOrSaved(appliedMembership));
    }

    Optional<Lineage> lineage() {
        return Optional.ofNullable(views).flatMap(MemberViews::lineage);
    }

    private void onRemoved() {
        Optional<String> reason = Optional.ofNullable(joining).flatMap(Joining::reasonToYield);
        if ((reason.isEmpty() || hasJoined) && !isEnding.getAndSet(true)) {
            String message =
                    reason.orElse(
                            "node %s was removed from its cluster".formatted(settings.nodeId()));
            fatalHandler.fatal(message, new NodeRemovedException(message));
        }
    }

    /** Waits until the node is a member; see {@link Joining#join}. */
    DataDirectory join(Joining currentJoining, NettyRpcServer server, BooleanSupplier isStopped)
            throws NodeStartException {
        DataDirectory directory = currentJoining.join(server, isStopped);
        hasJoined = true;
        Optional<String> reason = currentJoining.reasonToYield();
        if (reason.isPresent()) {
            throw StartErrors.forGood(reason.get());
        }
        return directory;
    }

    /**
     * Sets the keeper that prevents a restored cluster from serving alongside the cluster that it
     * replaced.
     */
    void setGraceKeeper(GraceKeeper keeper) {
        graceKeeper = keeper;
    }

    /** Returns the addresses of all members but this node. */
    List<Endpoint> others() {
        return joining == null ? List.of() : joining.registry().others();
    }

    /** Returns the id of the member at that address, or an empty string. */
    String idAt(Endpoint address) {
        return joining == null ? "" : joining.registry().idAt(address);
    }

    /** Called when the replicated membership changes. */
    void onMembershipChanged(Membership membership) {
        if (changer != null) {
            changer.changed(membership);
        }
    }

    /** Notifies the {@link GraceKeeper}, and resumes any change begun by an earlier leader. */
    @Override
    public void leaderReady() {
        if (graceKeeper != null) {
            graceKeeper.leaderReady();
        }
        if (changer != null) {
            changer.wake();
        }
    }

    @Override
    public void leaderHeard(String memberId) {
        if (graceKeeper != null) {
            graceKeeper.leaderHeard();
        }
    }

    void request(MembershipChange change, Consumer<Response> onResponse) {
        if (changer == null) {
            onResponse.accept(new Response.NotLeader(""));
        } else {
            changer.request(change, onResponse);
        }
    }

    /**
     * Returns the members in the replicated state. Falls back on the members saved on disk if this
     * node has applied no membership since it started.
     */
    Membership appliedOrSaved(Membership appliedMembership) {
        return appliedMembership.isKnown() || joining == null
                ? appliedMembership
                : joining.registry().saved();
    }

    /** Stops performing membership changes. */
    void stopChanges() {
        if (changer != null) {
            changer.close();
        }
        if (joinWatch != null) {
            joinWatch.close();
        }
    }

    /** Closes the data directory. */
    @Override
    public void close() {
        if (joining != null) {
            joining.close();
        }
    }
}
