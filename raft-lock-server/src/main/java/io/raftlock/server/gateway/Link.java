package io.raftlock.server.gateway;

import io.raftlock.connection.Conversation;
import io.raftlock.connection.RequestWindow;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One caller's way to the leader, for both gateways. It connects to its own node, waits for the
 * route that the node offers to all clients, attaches the caller's session, and repeats the calls
 * until they are answered. A connection serves one route: after any change, it starts over. Owned
 * by the gateway's thread.
 */
public abstract class Link {
    public static final String NO_LEADER =
            "this node cannot reach a leader: try again, or use another node";

    private static final Response LOST = new Response.Unknown(NO_LEADER);

    /** Extra time for an attempt in flight, whose response may make its outcome known. */
    private static final long IN_FLIGHT_EXTENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long WINDOW_HORIZON_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GatewayPlatform platform;
    private final GatewayCaller caller;
    private final long idleTimeoutNanos;
    private final Set<LeaderCall> calls = new LinkedHashSet<>();

    /** The calls that are due, and wait for room in the window. */
    private final SequencedSet<LeaderCall> heldBack = new LinkedHashSet<>();

    private @Nullable Way way;
    private Response.@Nullable Refused lastRefusal;
    private long lastUsedNanos;
    private long lastReadyNanos;
    private long nextConnectNanos;

    protected Link(GatewayPlatform platform, GatewayCaller caller, long idleTimeoutNanos) {
        this.platform = platform;
        this.caller = caller;
        this.idleTimeoutNanos = idleTimeoutNanos;
        lastUsedNanos = platform.nanoTime();
        lastReadyNanos = lastUsedNanos;
        nextConnectNanos = lastUsedNanos;
    }

    /** Returns the request that attaches a new connection to the session, or null for none. */
    protected abstract @Nullable Request opening();

    /** Called with the response to the {@link #opening}, before any call is sent. */
    protected void opened(Response response) {}

    /** Called when the credentials or the opening are refused, other than with BUSY. */
    protected abstract void refused(Response.Refused refusal, boolean isOfOpening);

    /** Called with a message that the leader has sent without being asked. */
    protected abstract void pushed(Response push);

    /** Whether the link is needed although it has no calls. */
    protected abstract boolean isWaiting();

    /** Whether the link connects again after it has lost its connection. */
    protected boolean isNeeded() {
        return !isIdle();
    }

    /** Whether the link can make room for another. By default, that would end its waits. */
    protected boolean isEvictable() {
        return isIdle();
    }

    /** Ends the link for good. */
    public void close() {
        disconnect();
    }

    public final boolean isIdle() {
        return calls.isEmpty() && !isWaiting();
    }

    /** Whether the leader has accepted the opening on the current connection. */
    public final boolean isReady() {
        return way != null && way.isReady;
    }

    /** Returns how many calls wait for the connection, or for room in its window. */
    public final int unsentCalls() {
        return (isReady() ? heldBack : calls).size();
    }

    protected final List<LeaderCall> calls() {
        return List.copyOf(calls);
    }

    public final void submit(LeaderCall call) {
        lastUsedNanos = platform.nanoTime();
        call.beganNanos = lastUsedNanos;
        call.nextAttemptNanos = lastUsedNanos;
        calls.add(call);
        connect(lastUsedNanos);
        attempt(call);
    }

    /** Stops repeating the call, and ignores its response. */
    protected final void forget(LeaderCall call) {
        calls.remove(call);
        heldBack.remove(call);
    }

    /** Sends a request once, past those that wait for room. Does nothing unless ready. */
    protected final void sendNow(Request request, Consumer<Response> handler) {
        if (way != null && way.isReady) {
            way.ask(request, handler);
        }
    }

    /** Processes retries and timeouts, and returns whether the link is still needed. */
    public boolean tick(long nowNanos) {
        lastUsedNanos = isIdle() ? lastUsedNanos : nowNanos;
        connect(nowNanos);
        for (LeaderCall call : calls()) {
            long extensionNanos = call.isInFlight ? IN_FLIGHT_EXTENSION_NANOS : 0;
            if (nowNanos - call.beganNanos - extensionNanos > call.timeoutNanos) {
                timeOut(call);
            } else if (nowNanos - call.nextAttemptNanos >= 0) {
                attempt(call);
            }
        }
        return (way != null || isNeeded()) && nowNanos - lastUsedNanos < idleTimeoutNanos;
    }

    private void timeOut(LeaderCall call) {
        if (calls.contains(call)) {
            forget(call);
            call.timedOut(isReady() ? call.lastRefusal : lastRefusal);
        }
    }

    private void connect(long nowNanos) {
        if (isReady()) {
            lastReadyNanos = nowNanos;
        } else if (way == null && isNeeded() && nowNanos - nextConnectNanos >= 0) {
            nextConnectNanos = afterBackoff(lastReadyNanos);
            way = new Way();
            way.greet();
        }
    }

    /** Returns the end of a pause that grows with the time already spent trying. */
    private long afterBackoff(long sinceNanos) {
        long nowNanos = platform.nanoTime();
        return nowNanos + Math.min(MAX_BACKOFF_NANOS, (nowNanos - sinceNanos) / 4 + 1);
    }

    /** Closes the connection. The next call opens another. */
    protected final void disconnect() {
        Way last = way;
        way = null;
        heldBack.clear();
        if (last != null) {
            last.connection.close();
            List.copyOf(last.conversation.unanswered()).forEach(handler -> handler.accept(LOST));
        }
    }

    private void attempt(LeaderCall call) {
        if (call.isInFlight || !calls.contains(call)) {
            return;
        }
        if (!call.maySend()) {
            timeOut(call);
        } else if (way != null && way.isReady) {
            if (call.isKeepAlive || (heldBack.isEmpty() && way.window.hasRoom())) {
                send(call, way);
            } else {
                heldBack.add(call);
            }
        }
    }

    private void sendHeldBack() {
        while (way != null && !heldBack.isEmpty() && way.window.hasRoom()) {
            LeaderCall call = heldBack.removeFirst();
            if (call.maySend()) {
                send(call, way);
            }
        }
    }

    private void send(LeaderCall call, Way ready) {
        Request request = call.request();
        if (request != null) {
            call.isInFlight = true;
            ready.ask(request, response -> onResponse(call, response));
        }
    }

    private void onResponse(LeaderCall call, Response response) {
        call.isInFlight = false;
        call.lastRefusal = ifBusy(response);
        if (isTransient(response)) {
            call.wasLost |= response instanceof Response.Unknown;
            call.nextAttemptNanos = afterBackoff(call.beganNanos);
        } else if (calls.contains(call)) {
            call.answered(response);
        }
    }

    private static boolean isTransient(Response response) {
        return response instanceof Response.Unknown
                || response instanceof Response.NotLeader
                || ifBusy(response) != null;
    }

    private static Response.@Nullable Refused ifBusy(Response response) {
        return response instanceof Response.Refused refused && refused.code() == ErrorCode.BUSY
                ? refused
                : null;
    }

    /** One connection. It ignores all events once it is no longer the link's. */
    private final class Way {
        private final GatewayPlatform.Connection connection =
                platform.connect(caller, this::received, this::end);
        private final RequestWindow window =
                new RequestWindow(RequestWindow.GATEWAY_BYTES, WINDOW_HORIZON_NANOS);

        private final Conversation<Consumer<Response>> conversation = new Conversation<>();
        private Response.@Nullable Route route;
        private boolean isWelcome;
        private boolean hasRoute;
        private boolean isReady;

        void greet() {
            int version = ProtocolLimits.NEWEST_VERSION;
            ask(
                    new Request.Hello(version, version, caller.login()),
                    greeting -> {
                        isWelcome = isAccepted(greeting);
                        takeRoute();
                    });
        }

        private void takeRoute() {
            if (!isWelcome || hasRoute || route == null || !(route.leads() || route.relays())) {
                return;
            }
            hasRoute = true;
            // An HTTP session uses several nodes at once, so no stream counts as a move.
            Request relay = new Request.Relay(route.term(), /* move= */ 0);
            Request opening = opening();
            if (opening != null) {
                ask(relay, relayed -> {});
            }
            ask(opening == null ? relay : opening, this::onOpened);
        }

        private void onOpened(Response response) {
            if (isAccepted(response)) {
                isReady = true;
                lastRefusal = null;
                opened(response);
                calls().forEach(Link.this::attempt);
            }
        }

        /** Returns whether a step of the handshake has succeeded, and disconnects if not. */
        private boolean isAccepted(Response response) {
            if (way != this) {
                return false;
            }
            if (!isTransient(response) && !(response instanceof Response.Refused)) {
                return true;
            }
            lastRefusal = ifBusy(response);
            disconnect();
            if (lastRefusal == null && response instanceof Response.Refused refusal) {
                refused(refusal, hasRoute);
            }
            return false;
        }

        void ask(Request request, Consumer<Response> handler) {
            LongConsumer inWindow = window.send(request, platform.nanoTime());
            long callId =
                    conversation.begin(
                            handler.andThen(answered -> inWindow.accept(platform.nanoTime())));
            connection.send(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, callId, request));
        }

        private void received(ResponseFrame frame) {
            if (way != this) {
                return;
            }
            Response response = frame.response();
            Consumer<Response> handler = conversation.end(frame);
            if (handler != null) {
                handler.accept(response);
                sendHeldBack();
            } else if (response instanceof Response.Route offered) {
                if (hasRoute && !offered.equals(route)) {
                    end();
                    return;
                }
                route = offered;
                takeRoute();
            } else if (hasRoute) {
                pushed(response);
            }
            if (hasRoute && response instanceof Response.NotLeader) {
                end();
            }
        }

        private void end() {
            if (way == this) {
                disconnect();
                connect(platform.nanoTime());
            }
        }
    }
}
