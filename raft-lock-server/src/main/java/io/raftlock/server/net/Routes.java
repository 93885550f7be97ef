package io.raftlock.server.net;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.Route;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.relay.RelayLink;
import io.raftlock.server.relay.RelayWire;
import io.raftlock.server.wire.BufferBudget;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Knows how this node's clients can reach the leader, tells them when that changes, and opens their
 * streams. The leader is the member that reports the highest term on its relay link, so a route
 * exists only while that link answers. For use by any thread; guarded by this object, so that each
 * client hears of the routes in order.
 */
final class Routes {
    private final NodeFacts facts;
    private final ReplicatedLog log;
    private final Set<Member> members = new LinkedHashSet<>();
    private final Set<ClientConnection> clients = new LinkedHashSet<>();

    /**
     * The links of a gateway's thread, by member. They carry its streams while they are open, but
     * have no say in the route.
     */
    @SuppressWarnings(
            "ThreadLocalUsage") // Several nodes can share a JVM, or a simulation's thread.
    private final ThreadLocal<Map<String, RelayLink>> ownLinks =
            ThreadLocal.withInitial(HashMap::new);

    private Route route = new Route(0, "", false, false);
    private @Nullable Member leader;

    Routes(NodeFacts facts, ReplicatedLog log) {
        this.facts = facts;
        this.log = log;
    }

    /** The link to another member. */
    private final class Member implements RelayLink.Owner {
        private final String id;
        private final boolean isEncrypted;
        private final RelayLink link;
        private long leadingTerm;

        Member(String id, RelayWire wire, BufferBudget budget) {
            this.id = id;
            isEncrypted = wire.isEncrypted();
            link = new RelayLink(wire, budget, /* isDialer= */ true, this);
        }

        @Override
        public void leads(long term) {
            synchronized (Routes.this) {
                leadingTerm = term;
                refresh(false);
            }
        }

        @Override
        public void closed() {
            synchronized (Routes.this) {
                members.remove(this);
                ownLinks.get().remove(id);
                refresh(false);
            }
        }
    }

    synchronized RelayWire.Listener dialed(
            String memberId, RelayWire wire, boolean isShared, BufferBudget budget) {
        Member member = new Member(memberId, wire, budget);
        if (isShared) {
            members.add(member);
        } else {
            ownLinks.get().put(memberId, member.link);
        }
        member.link.start();
        return member.link;
    }

    /** Queues the route for a new connection, and pushes each later one. */
    synchronized void subscribe(ClientConnection client) {
        refresh(false);
        clients.add(client);
        client.add(new ResponseFrame(ResponseFrame.PUSH, routeOf(client)));
    }

    synchronized void unsubscribe(ClientConnection client) {
        clients.remove(client);
    }

    synchronized void describe(ClientConnection client, long callId) {
        refresh(false);
        client.send(callId, routeOf(client));
    }

    /** Opens a stream for the client unless this node leads, and answers the request. */
    synchronized void relay(ClientConnection client, long callId, Request.Relay request) {
        refresh(false);
        client.endRelay(false);
        Member current = leader;
        boolean isServed =
                route.leads()
                        || (current != null
                                && request.term() == route.term()
                                && routeOf(client).relays()
                                && client.relayOver(
                                        ownLinks.get().getOrDefault(current.id, current.link),
                                        request));
        client.send(
                callId,
                isServed ? new Response.Done() : new Response.NotLeader(route.leaderAddress()));
    }

    /** See {@link FrontEnd#askMember}. */
    synchronized CompletableFuture<Response> ask(String address, Caller caller, Request request) {
        MemberQuestion question = new MemberQuestion();
        members.stream()
                .filter(member -> facts.addressOfOther(member.id).equals(address))
                .findAny()
                .ifPresentOrElse(
                        member -> question.send(member.link, member.leadingTerm, caller, request),
                        question::closed);
        return question.answer;
    }

    /** What a client has sent over TLS must not travel on in plaintext. */
    private Route routeOf(ClientConnection client) {
        return leader != null && !leader.isEncrypted && client.isEncrypted()
                ? new Route(route.term(), route.leaderAddress(), false, false)
                : route;
    }

    /**
     * Works out the route again, and pushes it if it has changed.
     *
     * @param repeats whether to push it in any case, because the clients have been sent NotLeader
     */
    synchronized void refresh(boolean repeats) {
        Leadership own = log.leadership();
        Member nextLeader =
                own.leading()
                        ? null
                        : members.stream()
                                .filter(member -> member.leadingTerm >= Math.max(1, own.term()))
                                .max(Comparator.comparingLong(member -> member.leadingTerm))
                                .orElse(null);
        Route next = routeThrough(nextLeader, own);
        boolean endsStreams = nextLeader != leader || next.term() != route.term();
        if (!repeats && !endsStreams && next.equals(route)) {
            return;
        }
        leader = nextLeader;
        route = next;
        for (ClientConnection client : List.copyOf(clients)) {
            if (endsStreams) {
                client.endRelay(true);
            }
            client.send(ResponseFrame.PUSH, routeOf(client));
        }
    }

    private Route routeThrough(@Nullable Member member, Leadership own) {
        if (member != null) {
            return new Route(member.leadingTerm, facts.addressOfOther(member.id), false, true);
        }
        if (own.leading()) {
            return new Route(own.term(), facts.ownAddress(), true, false);
        }
        // A leader with a link says itself when it is ready. Naming it sooner would make all
        // clients dial it at once.
        boolean hasLink = members.stream().anyMatch(each -> each.id.equals(own.leaderId()));
        return new Route(
                own.term(), hasLink ? "" : facts.addressOfOther(own.leaderId()), false, false);
    }
}
