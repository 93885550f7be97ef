package io.raftlock.client.internal.link;

import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.Conversation;
import io.raftlock.connection.FailureText;
import io.raftlock.connection.Handshake;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One connection to a node: performs the handshake, passes each response to its handler, and tracks
 * the node's {@link Offer} and how promptly it answers. Owned by the loop.
 *
 * <p>A connection that awaits an answer and hears nothing is first <i>late</i>, then <i>silent</i>,
 * and finally <i>dead</i>.
 */
final class NodeConnection implements Transport.Listener {
    private static final long LATE_HANDSHAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long LATE_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** The leader delays a try for a cached lock by up to a second, while it recalls the lock. */
    private static final long TRY_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);

    final HostPort address;
    final long openedNanos;

    private final Context context;
    private final Alarm alarm;
    private final Conversation<Call> conversation = new Conversation<>();
    private final Handshake handshake;
    private final Transport.Connection socket;
    private String nodeId = "";
    private @Nullable HostPort advertisedAddress;
    private boolean isConnected;
    private boolean isReady;
    private boolean isClosed;

    private Offer offer = Offer.NONE;

    /** Rises each time that the link leaves this connection, which makes its requests obsolete. */
    private int turn;

    /** The number of unanswered calls, other than obsolete ones. */
    private int awaitedCalls;

    private long quietSinceNanos;
    private long roundTripNanos;
    private long triedNanos;
    private boolean wasLate;
    private boolean isDoubted;
    private boolean isPinging;
    private long pingedNanos;
    private long answeredPingNanos;

    /**
     * The version of the member list that this node last reported, or 0. Not carried over to other
     * connections, because a restored cluster may reuse version numbers.
     */
    private long membersVersion;

    private enum Purpose {
        HANDSHAKE,
        PING,
        KEEP_ALIVE,
        REQUEST,
        /** A request that is not safe to repeat, so its answer is awaited even after a move. */
        ONCE
    }

    private record Call(
            Purpose purpose, LeaderLink.ResponseHandler handler, long sentNanos, int turn) {}

    /** What the connections of one link share. */
    record Context(
            Alarm alarm,
            Transport transport,
            Endpoints endpoints,
            LeaderLink.Settings settings,
            ClusterGate gate,
            Owner owner) {}

    /** Receives the events of connections. */
    interface Owner {
        /** The connection has become ready, has a new offer, or answers again. */
        void changed();

        /** The node will not answer the requests that it has been sent. */
        void withdrew(NodeConnection connection);

        /** The connection is of no further use. */
        void failed(NodeConnection connection, String reason);

        /** The node has rejected this client's credentials. */
        void denied(Response.Refused refused);

        void pushed(NodeConnection connection, Response response);
    }

    /** Starts to connect. */
    NodeConnection(Context context, HostPort address) {
        this.context = context;
        this.address = address;
        alarm = context.alarm();
        handshake = new Handshake(context.settings().login(), new HandshakeOwner());
        openedNanos = alarm.nowNanos();
        quietSinceNanos = openedNanos;
        pingedNanos = openedNanos - LeaderLink.DEAD_NANOS;
        triedNanos = pingedNanos;
        answeredPingNanos = openedNanos;
        socket = context.transport().connect(address, this);
    }

    boolean isReady() {
        return isReady;
    }

    Offer offer() {
        return offer;
    }

    boolean isSameNodeAs(NodeConnection other) {
        return nodeId.equals(other.nodeId);
    }

    boolean leadsTo(HostPort target) {
        return target.equals(address) || target.equals(advertisedAddress);
    }

    boolean hasPresentedCertificate() {
        return socket.showsCertificate();
    }

    /** Whether this node knows of a later leader than the one that the other connection uses. */
    boolean supersedes(NodeConnection other) {
        return offer.term() > other.offer.term();
    }

    /** Whether the node has answered a ping or a handshake that began at this time or later. */
    boolean hasAnsweredSince(long nanos) {
        return answeredPingNanos - nanos >= 0;
    }

    boolean isLate() {
        wasLate = isDoubted || isQuietFor(lateNanos());
        return wasLate;
    }

    boolean isSilent() {
        long silenceNanos = context.settings().silenceNanos();
        if (quietSinceNanos - triedNanos < TRY_SILENCE_NANOS) {
            silenceNanos = Math.max(silenceNanos, TRY_SILENCE_NANOS);
        }
        return isLate() && (isDoubted || isQuietFor(silenceNanos)) && hasHadTimeToConnect();
    }

    /** TCP and TLS take two round trips, in which a dial hears nothing from the best of nodes. */
    boolean hasHadTimeToConnect() {
        return isReady || isQuietFor(context.endpoints().roundTripNanos() * 5 / 2);
    }

    boolean isDead() {
        return isQuietFor(context.settings().deadNanos());
    }

    private boolean isQuietFor(long nanos) {
        return (awaitedCalls > 0 || !isConnected) && alarm.hasPassed(quietSinceNanos + nanos);
    }

    /** Two round trips, within limits, so that one slow answer does not hide the next failure. */
    private long lateNanos() {
        return isReady
                ? Math.max(
                        LATE_ANSWER_NANOS,
                        2 * Math.min(roundTripNanos, context.settings().silenceNanos()))
                : LATE_HANDSHAKE_NANOS;
    }

    /** Describes what a late connection is waiting for. */
    String delay() {
        if (isReady) {
            return isDoubted ? "does not confirm the session" : "no longer answers";
        }
        return isConnected ? "connected, but does not answer" : "no connection";
    }

    /** Counts the connection as silent until the node grants a request. */
    void doubt() {
        isDoubted = true;
    }

    void send(Request request, LeaderLink.ResponseHandler handler) {
        Purpose purpose = request.isSafeToRepeat() ? Purpose.REQUEST : Purpose.ONCE;
        send(request instanceof Request.KeepAlive ? Purpose.KEEP_ALIVE : purpose, request, handler);
    }

    private void send(Purpose purpose, Request request, LeaderLink.ResponseHandler handler) {
        long now = alarm.nowNanos();
        if (awaitedCalls++ == 0) {
            quietSinceNanos = now;
            alarm.ringBy(now + lateNanos());
        }
        if (request instanceof Request.Acquire acquire && !acquire.queue()) {
            triedNanos = now;
        }
        long callId = conversation.begin(new Call(purpose, handler, now, turn));
        boolean asksForMembers =
                request instanceof Request.KeepAlive
                        || request instanceof Request.Describe
                        || request instanceof Request.DescribeCaller;
        socket.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP,
                        callId,
                        request,
                        asksForMembers ? membersVersion : RequestFrame.NOT_ASKED,
                        0));
    }

    /** Prepares the node for the link's requests, which may follow at once. */
    void use(long move) {
        send(new Request.Relay(offer.term(), move), (response, sentNanos) -> {});
    }

    /** Asks the node for its offer, unless it has been asked within the interval. */
    void pingEvery(long intervalNanos) {
        if (!isPinging && alarm.hasPassed(pingedNanos + intervalNanos)) {
            isPinging = true;
            pingedNanos = alarm.nowNanos();
            send(Purpose.PING, new Request.StandBy(), (response, sentNanos) -> {});
        }
    }

    /**
     * Stops waiting for the answers to the link's requests. Those to keep-alives still count if
     * they arrive, so that a move never costs a renewal of the lease.
     */
    void leave() {
        if (isLate() && !isClosed) {
            // The connection stays late until it answers.
            pingEvery(0);
        }
        turn++;
        isDoubted = false;
        long now = alarm.nowNanos();
        conversation
                .unanswered()
                .removeIf(
                        call ->
                                call.purpose == Purpose.REQUEST
                                        || (isObsolete(call)
                                                && now - call.sentNanos > LeaderLink.DEAD_NANOS));
        awaitedCalls = (int) conversation.unanswered().stream().filter(c -> !isObsolete(c)).count();
    }

    private boolean isObsolete(Call call) {
        return call.purpose == Purpose.KEEP_ALIVE && call.turn != turn;
    }

    @Override
    public void connected() {
        isConnected = true;
        handshake.connected();
    }

    @Override
    public void received(ResponseFrame frame) {
        quietSinceNanos = alarm.nowNanos();
        Offer previousOffer = offer;
        boolean isNews = wasLate;
        wasLate = false;
        Call call = conversation.end(frame);
        if (call != null) {
            isNews |= call.purpose == Purpose.PING;
            answered(call, frame);
        } else if (frame.response() instanceof ClusterIdentity identity) {
            handshake.pushed(identity);
        } else if (frame.response() instanceof Response.Route route) {
            routeReported(route);
        } else if (frame.isPush() && isReady) {
            // What a node says counts only once its cluster is accepted.
            pushed(frame.response());
        }
        if (isNews || !offer.equals(previousOffer)) {
            context.owner().changed();
        }
    }

    private void answered(Call call, ResponseFrame frame) {
        Response response = frame.response();
        if (isObsolete(call)) {
            if (response instanceof Response.KeptAlive late) {
                // The new connection may already have reported the end of these grants.
                call.handler.answered(
                        new Response.KeptAlive(
                                late.clockMillis(), List.of(), late.gone(), late.recalled()),
                        call.sentNanos);
            }
            return;
        }
        awaitedCalls--;
        if (call.purpose != Purpose.REQUEST && call.purpose != Purpose.ONCE) {
            roundTripNanos = quietSinceNanos - call.sentNanos;
        }
        if (call.purpose == Purpose.HANDSHAKE || call.purpose == Purpose.PING) {
            // The node has answered by itself, so a slow leader does not count.
            context.endpoints()
                    .measured(Math.min(roundTripNanos, context.settings().silenceNanos()));
        }
        if (call.purpose == Purpose.PING) {
            isPinging = false;
            answeredPingNanos = call.sentNanos;
        }
        if (call.purpose == Purpose.HANDSHAKE
                || call.purpose == Purpose.ONCE
                || acceptsAnswer(call, frame)) {
            call.handler.answered(response, call.sentNanos);
        }
    }

    /** Notes what the answer says about the node, and returns whether it answers the request. */
    private boolean acceptsAnswer(Call call, ResponseFrame frame) {
        Response response = frame.response();
        if (response instanceof Response.NotLeader notLeader) {
            withdraw(notLeader.leaderAddress());
            return false;
        }
        learnMembers(frame.members());
        if (response instanceof Response.Route route) {
            routeReported(route);
        } else if (call.purpose == Purpose.PING) {
            withdraw("");
        }
        isDoubted &= response instanceof Response.Unknown || response instanceof Response.Refused;
        return true;
    }

    private void learnMembers(@Nullable ClientAddresses members) {
        if (members != null) {
            membersVersion = members.version();
            List<HostPort> addresses =
                    members.addresses().stream()
                            .flatMap(text -> HostPort.tryParse(text).stream())
                            .toList();
            context.endpoints().learnMembers(addresses, address);
            context.settings().cluster().recordMembers(addresses.size());
            alarm.ringBy(quietSinceNanos);
        }
    }

    private void pushed(Response response) {
        if (response instanceof Response.NotLeader notLeader) {
            // A route follows, if there is one.
            withdraw(notLeader.leaderAddress());
        } else {
            context.owner().pushed(this, response);
        }
    }

    private void routeReported(Response.Route route) {
        Offer previous = offer;
        Offer next = Offer.of(route);
        if (!next.equals(previous)) {
            setOffer(next);
        }
        if (next.kind() != previous.kind() || next.term() != previous.term()) {
            context.owner().withdrew(this);
        }
    }

    private void withdraw(String leaderAddress) {
        HostPort named = HostPort.tryParse(leaderAddress).orElse(offer.leader());
        setOffer(new Offer(Offer.Kind.NOTHING, offer.term(), named));
        context.owner().withdrew(this);
    }

    private void setOffer(Offer next) {
        offer = next;
        if (isReady) {
            context.endpoints().offered(address, next);
        }
    }

    @Override
    public void closed(String reason) {
        fail(reason);
    }

    void fail(String reason) {
        context.endpoints().cannotServe(address);
        context.owner().failed(this, reason);
    }

    /** Closes the connection without telling the owner. */
    void close() {
        isClosed = true;
        List<Call> lost = List.copyOf(conversation.unanswered());
        conversation.unanswered().clear();
        socket.close();
        for (Call call : lost) {
            if (call.purpose == Purpose.ONCE) {
                call.handler.answered(
                        new Response.Unknown("no answer from " + address), call.sentNanos);
            }
        }
    }

    /** Runs the handshake on this connection, and has the gate judge the node. */
    private final class HandshakeOwner implements Handshake.Owner {
        private @Nullable IdentifiedNode node;

        @Override
        public void send(Request request, Consumer<Response> handler) {
            NodeConnection.this.send(
                    Purpose.HANDSHAKE, request, (response, sentNanos) -> handler.accept(response));
            if (request instanceof Request.Authenticate) {
                // The first requests travel with the credentials, which saves a round trip.
                becomeReady(Objects.requireNonNull(node).nodeId());
            }
        }

        @Override
        public void identified(IdentifiedNode identifiedNode) {
            node = identifiedNode;
            advertisedAddress = HostPort.tryParse(node.cluster().address()).orElse(null);
            context.gate()
                    .judge(
                            address,
                            node,
                            objection -> {
                                if (!isClosed) {
                                    // The next connection through a balancer may reach a member.
                                    objection.ifPresentOrElse(
                                            reason ->
                                                    context.owner()
                                                            .failed(NodeConnection.this, reason),
                                            handshake::proceed);
                                }
                            });
        }

        @Override
        public void finished(Response greeting) {
            if (greeting instanceof Response.Welcome welcome) {
                becomeReady(welcome.nodeId());
            } else if (greeting instanceof Response.Refused refused
                    && refused.code() == ErrorCode.DENIED) {
                fail(FailureText.of(refused));
                context.owner().denied(refused);
            } else {
                fail(FailureText.ofRefusedHello(greeting));
            }
        }

        private void becomeReady(String id) {
            if (!isReady) {
                isReady = true;
                nodeId = id;
                if (advertisedAddress != null && advertisedAddress.equals(address)) {
                    context.endpoints().learn(address);
                }
                context.endpoints().reached(address, id);
                setOffer(offer);
                context.owner().changed();
            }
        }

        @Override
        public void failed(String reason) {
            fail(reason);
        }
    }
}
