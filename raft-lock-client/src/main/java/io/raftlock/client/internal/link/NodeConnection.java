package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.Conversation;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One connection to a node: greets it, passes each response to its handler, and notices when the
 * node stops answering. Owned by the loop.
 */
final class NodeConnection implements Transport.Listener {
    /** Enough to resolve the name of a nearby node and to connect to it. */
    private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long GREETING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How much longer a late node may take: it may be far away. */
    private static final long LATE_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** If a timer is later than this, this process stood still and not the node. */
    private static final long LATE_TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How many round trips an answer may take, up to {@link #LONGEST_SILENCE_NANOS}. */
    private static final int ROUND_TRIPS = 3;

    private static final long LONGEST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A leader keeps a try of a cached lock for up to a second, until its client answers. */
    private static final long TRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);

    /** The first version of the protocol that has optional fields. */
    private static final int FIRST_WITH_OPTIONAL_FIELDS = 2;

    private static final int FIRST_WITH_NESTING = 4;

    private final Loop loop;
    private final Request.Hello hello;
    private final Owner owner;
    private final Conversation<Call> calls;

    private Transport.@Nullable Connection connection;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isLate;
    private boolean isGreeted;
    private boolean isWatched;
    private boolean isBroken;

    /** Longer than in the settings if the node is far away. */
    private long silenceNanos;

    private long greetedNanos;
    private long silentSince;

    /**
     * The version of the members that this node has named, or 0. Not kept for other connections:
     * versions of a restored cluster may be those of the one before.
     */
    private long knownMembers;

    private record Call(LeaderLink.ResponseHandler handler, long sentNanos, boolean isTry) {}

    /** The owner of the connection. */
    interface Owner {
        /** The node has accepted this client. */
        void greeted(String nodeId);

        /** The node is late, but may still answer. */
        void late(String reason);

        /** The connection is of no further use. */
        void failed(String reason);

        /** The node does not know the credentials of this client. */
        void denied(Response.Refused refused);

        void leaderNamed(@Nullable Address leader, boolean isPush);

        /** The members of the cluster are others than the node has named before. */
        void membersNamed(List<Address> members);

        void pushed(Response response);
    }

    NodeConnection(Loop loop, LeaderLink.Settings settings, Owner owner) {
        this.loop = loop;
        hello = settings.hello();
        calls = new Conversation<>(hello);
        silenceNanos = settings.silenceNanos();
        this.owner = owner;
    }

    void open(Transport transport, Address address) {
        expectWithin(CONNECT_NANOS, "no connection");
        connection = transport.connect(address, this);
    }

    private void expectWithin(long nanos, String missing) {
        if (!isLate) {
            timer.cancel();
            timer = loop.schedule(() -> late(missing), nanos);
        }
    }

    private void late(String missing) {
        isLate = true;
        timer = loop.schedule(() -> owner.failed(missing), LATE_ANSWER_NANOS);
        owner.late(missing);
    }

    @Override
    public void connected() {
        expectWithin(GREETING_NANOS, "connected, but does not answer");
        send(hello, this::greetingAnswered);
    }

    private void greetingAnswered(Response response, long sentNanos) {
        timer.cancel();
        if (response instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED) {
            owner.denied(refused);
            return;
        }
        if (!(response instanceof Response.Welcome welcome)) {
            owner.failed("does not accept this client: " + FailureText.of(response));
            return;
        }
        isGreeted = true;
        greetedNanos = loop.nanoTime();
        long farNanos = Math.min(LONGEST_SILENCE_NANOS, ROUND_TRIPS * (greetedNanos - sentNanos));
        silenceNanos = Math.max(silenceNanos, farNanos);
        owner.greeted(welcome.nodeId());
    }

    /** Whether the node has been connected long enough to be judged. */
    boolean isEstablished() {
        return isOlderThan(silenceNanos);
    }

    boolean showsCertificate() {
        return connection != null && connection.showsCertificate();
    }

    boolean isOlderThan(long nanos) {
        return isGreeted && loop.nanoTime() - greetedNanos > nanos;
    }

    void send(Request wanted, LeaderLink.ResponseHandler handler) {
        if (connection == null) {
            return;
        }
        Request request = withKnownHints(wanted);
        long now = loop.nanoTime();
        if (!calls.understands(request)) {
            loop.execute(() -> handler.answered(Conversation.TOO_OLD, now));
            return;
        }
        if (calls.unanswered().isEmpty()) {
            silentSince = now;
        }
        Request asked =
                request instanceof Request.AcquireWithExtras with ? with.acquire() : request;
        boolean isTry = asked instanceof Request.Acquire acquire && !acquire.queue();
        long callId = calls.begin(new Call(handler, now, isTry));
        if (isGreeted && !isWatched) {
            watch(silenceNanos);
        }
        connection.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP,
                        callId,
                        understood(request),
                        asksForMembers(request) ? knownMembers : RequestFrame.NOT_ASKED,
                        0));
    }

    private Request withKnownHints(Request request) {
        if (request instanceof Request.GiveUpSession giveUp && !calls.understands(request)) {
            return giveUp.close();
        }
        return calls.version() < FIRST_WITH_NESTING
                        && request instanceof Request.AcquireWithExtras with
                ? with.extras().with(ExtraTerm.NESTED_IN, 0).addTo(with.acquire())
                : request;
    }

    /** An old node grants the lock without caching. */
    private Request understood(Request request) {
        if (calls.version() < FIRST_WITH_OPTIONAL_FIELDS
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

    /** Clients with a session send keep-alives, and those without one can only describe locks. */
    private boolean asksForMembers(Request request) {
        return calls.version() >= FIRST_WITH_OPTIONAL_FIELDS
                && (request instanceof Request.KeepAlive || request instanceof Request.Describe);
    }

    /** Drops the requests so far: they get no answer. */
    void dropCalls() {
        calls.unanswered().clear();
    }

    @Override
    public void received(ResponseFrame frame) {
        if (frame.isPush() && !isGreeted) {
            return;
        }
        silentSince = loop.nanoTime();
        ClientAddresses members = frame.members();
        if (members != null) {
            knownMembers = members.version();
            owner.membersNamed(
                    members.addresses().stream()
                            .flatMap(text -> Address.parseNamed(text).stream())
                            .toList());
        }
        Response response = frame.response();
        if (response instanceof Response.NotLeader notLeader) {
            owner.leaderNamed(
                    Address.parseNamed(notLeader.leaderAddress()).orElse(null), frame.isPush());
        } else if (frame.isPush()) {
            owner.pushed(response);
        } else {
            Call call = calls.end(frame);
            if (call != null) {
                call.handler.answered(response, call.sentNanos);
            }
        }
    }

    @Override
    public void closed(String reason) {
        isBroken = true;
        owner.failed(reason);
    }

    /** Whether the other end has closed the connection, as opposed to falling silent. */
    boolean isBroken() {
        return isBroken;
    }

    /** Closes the connection without telling the owner. */
    void close() {
        timer.cancel();
        dropCalls();
        if (connection != null) {
            connection.close();
        }
    }

    private void watch(long delayNanos) {
        isWatched = true;
        long due = loop.nanoTime() + delayNanos;
        timer = loop.schedule(() -> checkSilence(due), delayNanos);
    }

    /** Returns how much longer the node may be silent, as far as this call goes. */
    private long dueInNanos(Call call, long now) {
        long allowed = call.isTry ? Math.max(silenceNanos, TRY_NANOS) : silenceNanos;
        return allowed - Math.min(now - silentSince, now - call.sentNanos);
    }

    private void checkSilence(long due) {
        isWatched = false;
        long now = loop.nanoTime();
        if (calls.unanswered().isEmpty()) {
            return;
        }
        long left =
                calls.unanswered().stream()
                        .mapToLong(call -> dueInNanos(call, now))
                        .min()
                        .orElseThrow();
        if (left > 0) {
            watch(Math.min(left, silenceNanos));
        } else if (now - due > LATE_TIMER_NANOS) {
            // Answers may be waiting in the socket: they are read before the next check.
            watch(LATE_TIMER_NANOS);
        } else {
            owner.failed("no longer answers");
        }
    }
}
