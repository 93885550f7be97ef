package io.raftlock.connection;

import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The calls that await an answer on one connection. It does no I/O, so it also runs on a simulated
 * network. Confined to the connection's thread.
 *
 * @param <C> the caller's state for a pending call
 */
public final class Conversation<C> {
    /**
     * Pending calls by call id. An open-addressing map with primitive keys is unsuitable: removing
     * the oldest of consecutive keys shifts many other entries.
     */
    private final Map<Long, C> unanswered = new HashMap<>();

    private long lastCallId;

    /** Registers a call, and returns the call id for its frame. */
    public long begin(C call) {
        unanswered.put(++lastCallId, call);
        return lastCallId;
    }

    /** Removes and returns the call that the frame answers; null if none awaits it. */
    public @Nullable C end(ResponseFrame frame) {
        return unanswered.remove(frame.callId());
    }

    /**
     * Returns a live view of the unanswered calls. If the view is cleared, later answers to those
     * calls are ignored.
     */
    public Collection<C> unanswered() {
        return unanswered.values();
    }
}
