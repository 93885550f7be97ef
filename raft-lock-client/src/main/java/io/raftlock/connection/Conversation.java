package io.raftlock.connection;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The protocol state of one connection: the agreed version, and the calls that await an answer. It
 * does no I/O, so it also runs on a simulated network. Confined to the connection's thread.
 *
 * @param <C> the caller's state for a pending call
 */
public final class Conversation<C> {
    /**
     * The refusal for a request that the node is too old to understand. Callers report this refusal
     * themselves and do not send the request.
     */
    public static final Response TOO_OLD =
            new Response.Refused(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the node is too old for this request: upgrade all nodes");

    /**
     * Pending calls by call id. An open-addressing map with primitive keys is unsuitable: removing
     * the oldest of consecutive keys shifts many other entries.
     */
    private final Map<Long, C> unanswered = new HashMap<>();

    private long lastCallId;
    private int version;

    public Conversation(Request.Hello hello) {
        version = hello.minVersion();
    }

    /**
     * Returns the agreed protocol version. Until the node has answered {@link Request.Hello},
     * returns the oldest version that the client offered.
     */
    public int version() {
        return version;
    }

    /**
     * Whether the node supports the request. An unsupported request makes the node close the
     * connection.
     */
    public boolean understands(Request request) {
        return request.requiredVersion() <= version;
    }

    /** Registers a call, and returns the call id for its frame. */
    public long begin(C call) {
        unanswered.put(++lastCallId, call);
        return lastCallId;
    }

    /** Removes and returns the call that the frame answers; null if none awaits it. */
    public @Nullable C end(ResponseFrame frame) {
        C call = unanswered.remove(frame.callId());
        if (call != null && frame.response() instanceof Response.Welcome welcome) {
            version = welcome.version();
        }
        return call;
    }

    /**
     * Returns a live view of the unanswered calls. If the view is cleared, later answers to those
     * calls are ignored.
     */
    public Collection<C> unanswered() {
        return unanswered.values();
    }
}
