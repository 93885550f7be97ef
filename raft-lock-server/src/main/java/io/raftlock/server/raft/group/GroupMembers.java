package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.GraceKeeper;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.membership.Joining;
import io.raftlock.server.raft.membership.MemberRegistry;
import io.raftlock.server.raft.membership.MemberViews;
import io.raftlock.server.raft.membership.MembershipChanger;
import io.raftlock.server.raft.membership.StartErrors;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.PeerPings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tracks and changes the group's membership on this node. There are no members before startup.
 * Thread-safe.
 */
final class GroupMembers implements LogListener, AutoCloseable {
    private final GroupSettings settings;
    private final FatalHandler fatal;

    // Set by open.
    private volatile @Nullable Joining joining;
    private volatile @Nullable MembershipChanger changer;
    private volatile @Nullable MemberViews views;
    private volatile @Nullable GraceKeeper graceKeeper;

    /**
     * Until this is set, finding a successor cluster fails startup instead of calling the fatal
     * handler.
     */
    private volatile boolean hasJoined;

    /**
     * Creates an instance with no members.
     *
     * @param fatal called when this node was removed from its cluster, and while it waits for
     *     others
     */
    GroupMembers(GroupSettings settings, FatalHandler fatal) {
        this.settings = settings;
        this.fatal = fatal;
    }

    /** Reads the membership from the data directory, without writing anything. */
    Joining open(MembershipChanger.Group group) throws NodeStartException {
        Joining opened = new Joining(settings, this::removed, fatal::waiting);
        joining = opened;
        changer = new MembershipChanger(settings, opened.registry(), group);
        return opened;
    }

    /** Exchanges client addresses with the peers, and learns which of them answer. */
    void watch(MemberRegistry registry, PeerPings pings) throws NodeStartException {
        String clientAddress = settings.self().clientAddress();
        pings.advertise(clientAddress);
        views = new MemberViews(settings.nodeId(), clientAddress, registry, pings);
    }

    ClusterView view(Membership applied) {
        MemberViews known = views;
        return known == null ? MemberViews.NONE : known.of(newest(applied));
    }

    private void removed() {
        Joining opened = joining;
        if (opened == null || !opened.registry().isSuperseded()) {
            stopNode("node %s was removed from its cluster".formatted(settings.nodeId()));
        } else if (hasJoined) {
            stopNode(StartErrors.superseded(settings));
        }
    }

    private void stopNode(String what) {
        fatal.fatal(what, new NodeRemovedException(what));
    }

    /** Waits until the node is a member; see {@link Joining#join}. */
    DataDirectory join(Joining member, NettyRpcServer port, BooleanSupplier isStopped)
            throws NodeStartException {
        DataDirectory directory = member.join(port, isStopped);
        hasJoined = true;
        if (member.registry().isSuperseded()) {
            throw StartErrors.forGood(StartErrors.superseded(settings));
        }
        return directory;
    }

    /** Sets the keeper that prevents a restored cluster from serving alongside its predecessor. */
    void setGraceKeeper(GraceKeeper keeper) {
        graceKeeper = keeper;
    }

    /** Returns the addresses of all members but this node. */
    List<Endpoint> others() {
        Joining opened = joining;
        return opened == null ? List.of() : opened.registry().others();
    }

    /** Returns the id of the member at that address, or an empty string. */
    String idAt(Endpoint address) {
        Joining opened = joining;
        return opened == null ? "" : opened.registry().idAt(address);
    }

    /** Called when the replicated membership changes. */
    void changed(Membership membership) {
        MembershipChanger running = changer;
        if (running != null) {
            running.changed(membership);
        }
    }

    /** Notifies the {@link GraceKeeper}, and resumes any change begun by an earlier leader. */
    @Override
    public void leaderReady() {
        GraceKeeper keeper = graceKeeper;
        if (keeper != null) {
            keeper.leaderReady();
        }
        MembershipChanger running = changer;
        if (running != null) {
            running.wake();
        }
    }

    @Override
    public void leaderHeard(String memberId) {
        GraceKeeper keeper = graceKeeper;
        if (keeper != null) {
            keeper.leaderHeard();
        }
    }

    void request(MembershipChange change, Consumer<Response> answer) {
        MembershipChanger running = changer;
        if (running == null) {
            answer.accept(new Response.NotLeader(""));
        } else {
            running.request(change, answer);
        }
    }

    /**
     * Returns the members in the replicated state. A node that has not applied them since its start
     * returns those that it has saved.
     */
    Membership newest(Membership applied) {
        Joining opened = joining;
        return applied.isKnown() || opened == null ? applied : opened.registry().saved();
    }

    /** Stops performing membership changes. */
    void stopChanges() {
        MembershipChanger running = changer;
        if (running != null) {
            running.close();
        }
    }

    /** Closes the data directory. */
    @Override
    public void close() {
        Joining opened = joining;
        if (opened != null) {
            opened.close();
        }
    }
}
