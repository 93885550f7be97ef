package io.raftlock.server.net;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.session.KeepAliveReply;

/** Answers keep-alives. For use by any thread; does not block. */
public interface KeepAlives {
    /** Submits a keep-alive for the session, and reports the result to {@code reply}. */
    void ask(SessionId session, KeepAliveReply reply);
}
