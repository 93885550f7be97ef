package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.Conversation;
import io.raftlock.connection.FailureText;
import io.raftlock.connection.Handshake;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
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
 * One connection to a node: performs the handshake, passes each response to its handler, and
 * notices when the node stops answering. Owned by the loop.
 */
final class NodeConnection implements Transport.Listener {
    /**
     * The time allowed for connecting, which is enough to resolve and reach a nearby node. After
     * that the node is reported as <i>late</i>, but the attempt continues.
     */
    private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long HANDSHAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The extra time that a late node gets before the connection fails, since it may just be far
     * away.
     */
    private static final long LATE_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * If a timer fires more than this long after it was due, the node's silence is attributed to a
     * pause of this process.
     */
    private static final long LATE_TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * For a distant node, the silence timeout is raised to this many round trips, but not beyond
     * {@link #LONGEST_SILENCE_NANOS}.
     */
    private static final int SILENCE_ROUND_TRIPS = 3;

    private static final long LONGEST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * The silence allowed for an acquire that does not queue. If the lock is cached, the leader
     * delays its response for up to a second while it waits for the caching client.
     */
    private static final long TRY_ACQUIRE_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);

    /**
     * A node is reported as slow after this long without a response, or after four round trips if
     * that is longer.
     */
    private static final long SLOW_THRESHOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final int SLOW_ROUND_TRIPS = 4;

    /** The first version of the protocol that has optional fields. */
    private static final int FIRST_VERSION_WITH_OPTIONAL_FIELDS = 2;

    private static final int FIRST_VERSION_WITH_NESTING = 4;

    private final Loop loop;
    private final Request.Hello hello;
    private final Owner owner;
    private final ClusterGate<Address> gate;
    private final Conversation<Call> conversation;

    private Transport.@Nullable Connection connection;
    private @Nullable Handshake handshake;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isLate;
    private boolean isHandshakeDone;
    private boolean isSilenceCheckScheduled;
    private boolean isBroken;
    private boolean isClosed;

    /**
     * The <i>silence timeout</i>: how long the node may send nothing while a request is pending
     * before the connection fails. It is raised above the configured value for a distant node.
     */
    private long silenceNanos;

    /** The shortest response time so far. */
    private long roundTripNanos = LONGEST_SILENCE_NANOS;

    private long handshakeDoneNanos;
    private long silentSinceNanos;

    /**
     * The version of the member list that this node last reported, or 0. Not carried over to other
     * connections, because a restored cluster may reuse version numbers.
     */
    private long membersVersion;

    private record Call(LeaderLink.ResponseHandler handler, long sentNanos, boolean isTryAcquire) {}

    /** Receives the events of the connection. */
    interface Owner {
        /** The node has accepted this client. */
        void onHandshakeDone(String nodeId);

        /** The node has not connected or completed the handshake in time, but may still do so. */
        void onHandshakeLate(String reason);

        /** Responses are unusually slow, but not yet overdue. Repeated while that lasts. */
        void onSlowResponses();

        /** The connection is of no further use. */
        void failed(String reason);

        /** The node has rejected this client's credentials. */
        void denied(Response.Refused refused);

        /**
         * The node has reported the leader's address, or null if it knows of no leader. A
         * <i>push</i> is a message that does not respond to a request.
         */
        void onLeaderReported(@Nullable Address leader, boolean isPush);

        /** The node has reported a changed member list. */
        void onMembersReported(List<Address> members);

        void pushed(Response response);

        /**
         * Called instead of {@link #failed} if the node is not a member of the client's cluster.
         */
        default void rejected(String reason) {
            failed(reason);
        }
    }

    NodeConnection(
            Loop loop, LeaderLink.Settings settings, ClusterGate<Address> gate, Owner owner) {
        this.gate = gate;
        this.loop = loop;
        hello = settings.hello();
        conversation = new Conversation<>(hello);
        silenceNanos = settings.silenceNanos();
        this.owner = owner;
    }

    void open(Transport transport, Address address) {
        restartHandshakeTimer(CONNECT_NANOS, "no connection");
        handshake =
                new Handshake(
                        hello, new HandshakeOwner(transport, address), gate.vouchedIdAt(address));
        connection = transport.connect(address, this);
    }

    private void restartHandshakeTimer(long nanos, String failureReason) {
        timer.cancel();
        timer =
                isLate
                        ? loop.schedule(() -> owner.failed(failureReason), LATE_ANSWER_NANOS)
                        : loop.schedule(() -> onHandshakeLate(failureReason), nanos);
    }

    private void onHandshakeLate(String failureReason) {
        isLate = true;
        timer = loop.schedule(() -> owner.failed(failureReason), LATE_ANSWER_NANOS);
        owner.onHandshakeLate(failureReason);
    }

    @Override
    public void connected() {
        Objects.requireNonNull(handshake).connected();
    }

    private void onGreeting(Response response, long responseNanos) {
        timer.cancel();
        if (response instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED) {
            owner.denied(refused);
            return;
        }
        if (!(response instanceof Response.Welcome welcome)) {
            owner.failed("does not accept this client: " + FailureText.of(response));
            return;
        }
        isHandshakeDone = true;
        handshakeDoneNanos = loop.nanoTime();
        long latencyBasedTimeoutNanos =
                Math.min(LONGEST_SILENCE_NANOS, SILENCE_ROUND_TRIPS * responseNanos);
        silenceNanos = Math.max(silenceNanos, latencyBasedTimeoutNanos);
        owner.onHandshakeDone(welcome.nodeId());
    }

    boolean isHandshakeDone() {
        return isHandshakeDone;
    }

    /** Whether the handshake completed more than one silence timeout ago. */
    boolean isOlderThanSilenceTimeout() {
        return isOlderThan(silenceNanos);
    }

    boolean hasPresentedCertificate() {
        return connection != null && connection.showsCertificate();
    }

    boolean isOlderThan(long nanos) {
        return isHandshakeDone && loop.nanoTime() - handshakeDoneNanos > nanos;
    }

    void send(Request originalRequest, LeaderLink.ResponseHandler handler) {
        if (connection == null) {
            return;
        }
        Request request = withoutUnsupportedHints(originalRequest);
        long now = loop.nanoTime();
        if (!conversation.understands(request)) {
            loop.execute(() -> handler.answered(Conversation.TOO_OLD, now));
            return;
        }
        if (conversation.unanswered().isEmpty()) {
            silentSinceNanos = now;
        }
        Request baseRequest =
                request instanceof Request.AcquireWithExtras withExtras
                        ? withExtras.acquire()
                        : request;
        boolean isTryAcquire = baseRequest instanceof Request.Acquire acquire && !acquire.queue();
        long callId = conversation.begin(new Call(handler, now, isTryAcquire));
        if (isHandshakeDone && !isSilenceCheckScheduled) {
            scheduleSilenceCheck(slowThresholdNanos());
        }
        connection.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP,
                        callId,
                        withoutUnsupportedFields(request),
                        asksForMembers(request) ? membersVersion : RequestFrame.NOT_ASKED,
                        0));
    }

    /**
     * Removes advisory information that the node is too old to understand: that a session is being
     * given up rather than closed normally, and which acquire encloses this one.
     */
    private Request withoutUnsupportedHints(Request request) {
        if (request instanceof Request.GiveUpSession giveUp && !conversation.understands(request)) {
            Request.CloseSession plainClose = giveUp.close();
            return plainClose;
        }
        return conversation.version() < FIRST_VERSION_WITH_NESTING
                        && request instanceof Request.AcquireWithExtras withExtras
                ? withExtras.extras().with(ExtraTerm.NESTED_IN, 0).addTo(withExtras.acquire())
                : request;
    }

    /**
     * Removes the caching fields for a node that is too old for them. Such a node grants the lock
     * uncached.
     */
    private Request withoutUnsupportedFields(Request request) {
        if (conversation.version() < FIRST_VERSION_WITH_OPTIONAL_FIELDS
                && request instanceof Request.Acquire acquire) {
            return new Request.Acquire(
                    acquire.session(),
                    acquire.number(),
                    acquire.answeredUpTo(),
                    acquire.queue(),
                    acquire.lock().withCaching(false, List.of()));
        }
        return request;
    }

    /**
     * Whether the request also asks for the member list. A client with a session asks in its
     * keep-alives, and a client without one asks in its lock queries.
     */
    private boolean asksForMembers(Request request) {
        return conversation.version() >= FIRST_VERSION_WITH_OPTIONAL_FIELDS
                && (request instanceof Request.KeepAlive || request instanceof Request.Describe);
    }

    boolean hasCalls() {
        return !conversation.unanswered().isEmpty();
    }

    /** Drops all pending requests without calling their handlers. */
    void dropCalls() {
        conversation.unanswered().clear();
    }

    @Override
    public void received(ResponseFrame frame) {
        silentSinceNanos = loop.nanoTime();
        if (!isHandshakeDone) {
            // Redirects and member lists count only once the node's cluster is accepted.
            if (frame.response() instanceof ClusterIdentity identity) {
                Objects.requireNonNull(handshake).pushed(identity);
            } else {
                answer(frame);
            }
            return;
        }
        ClientAddresses members = frame.members();
        if (members != null) {
            membersVersion = members.version();
            owner.onMembersReported(
                    members.addresses().stream()
                            .flatMap(text -> Address.parseReported(text).stream())
                            .toList());
        }
        Response response = frame.response();
        if (response instanceof Response.NotLeader notLeader) {
            owner.onLeaderReported(
                    Address.parseReported(notLeader.leaderAddress()).orElse(null), frame.isPush());
        } else if (frame.isPush()) {
            owner.pushed(response);
        } else {
            answer(frame);
        }
    }

    private void answer(ResponseFrame frame) {
        Call call = conversation.end(frame);
        if (call != null) {
            roundTripNanos = Math.min(roundTripNanos, silentSinceNanos - call.sentNanos);
            call.handler.answered(frame.response(), call.sentNanos);
        }
    }

    @Override
    public void closed(String reason) {
        isBroken = true;
        owner.failed(reason);
    }

    /**
     * Whether the connection has failed or was closed by the node. A node that merely stops
     * responding does not count.
     */
    boolean isBroken() {
        return isBroken;
    }

    /** Closes the connection without telling the owner. */
    void close() {
        isClosed = true;
        timer.cancel();
        dropCalls();
        if (connection != null) {
            connection.close();
        }
    }

    private long slowThresholdNanos() {
        return Math.min(
                silenceNanos, Math.max(SLOW_THRESHOLD_NANOS, SLOW_ROUND_TRIPS * roundTripNanos));
    }

    private void scheduleSilenceCheck(long delayNanos) {
        isSilenceCheckScheduled = true;
        long dueNanos = loop.nanoTime() + delayNanos;
        timer = loop.schedule(() -> checkSilence(dueNanos), delayNanos);
    }

    /** Returns how much longer the node may be silent before this call is overdue. */
    private long nanosUntilOverdue(Call call, long now) {
        long allowedNanos =
                call.isTryAcquire
                        ? Math.max(silenceNanos, TRY_ACQUIRE_SILENCE_NANOS)
                        : silenceNanos;
        return allowedNanos - Math.min(now - silentSinceNanos, now - call.sentNanos);
    }

    private void checkSilence(long dueNanos) {
        isSilenceCheckScheduled = false;
        long now = loop.nanoTime();
        if (conversation.unanswered().isEmpty()) {
            return;
        }
        long remainingNanos =
                conversation.unanswered().stream()
                        .mapToLong(call -> nanosUntilOverdue(call, now))
                        .min()
                        .orElseThrow();
        if (remainingNanos > 0) {
            long untilSlowNanos = slowThresholdNanos() - (now - silentSinceNanos);
            scheduleSilenceCheck(
                    Math.min(
                            remainingNanos,
                            untilSlowNanos > 0 ? untilSlowNanos : slowThresholdNanos()));
            if (untilSlowNanos <= 0 && now - dueNanos <= LATE_TIMER_NANOS) {
                owner.onSlowResponses();
            }
        } else if (now - dueNanos > LATE_TIMER_NANOS) {
            // The timer fired late, so this process was probably paused. Allow time to read any
            // responses that are waiting in the socket.
            scheduleSilenceCheck(LATE_TIMER_NANOS);
        } else {
            owner.failed("no longer answers");
        }
    }

    /** Gives each step of the handshake a time limit, and has the gate judge the node. */
    private final class HandshakeOwner implements Handshake.Owner {
        private final Transport transport;
        private final Address address;
        private @Nullable IdentifiedNode identifiedNode;
        private long responseNanos;

        HandshakeOwner(Transport transport, Address address) {
            this.transport = transport;
            this.address = address;
        }

        @Override
        public void send(Request request, Consumer<Response> handler) {
            restartHandshakeTimer(HANDSHAKE_NANOS, "connected, but does not answer");
            NodeConnection.this.send(
                    request,
                    (response, sentNanos) -> {
                        responseNanos = loop.nanoTime() - sentNanos;
                        handler.accept(response);
                    });
        }

        @Override
        public void reconnect() {
            gate.vouchFor(address, Objects.requireNonNull(identifiedNode));
            Objects.requireNonNull(connection).close();
            restartHandshakeTimer(CONNECT_NANOS, "no connection");
            connection = transport.connect(address, NodeConnection.this);
        }

        @Override
        public void identified(IdentifiedNode node) {
            timer.cancel();
            identifiedNode = node;
            gate.judge(
                    address,
                    node,
                    objection -> {
                        if (!isClosed) {
                            objection.ifPresentOrElse(
                                    owner::rejected, Objects.requireNonNull(handshake)::proceed);
                        }
                    });
        }

        @Override
        public void finished(Response greeting) {
            onGreeting(greeting, responseNanos);
        }

        @Override
        public void failed(String reason) {
            owner.failed(reason);
        }
    }
}
