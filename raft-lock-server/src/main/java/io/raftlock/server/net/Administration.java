package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** Handles administrative requests. For use by any thread; never blocks. */
public interface Administration {
    /** Returns a refusal if the admin secret is not accepted, or null if it is. */
    default Response.@Nullable Refused objectionTo(String adminSecret) {
        return new Response.Refused(ErrorCode.DENIED, "this node has no administrators");
    }

    /**
     * Handles a request that is already authorized. The response may be delivered later, on any
     * thread.
     */
    void handle(Request request, Consumer<Response> answer);
}
