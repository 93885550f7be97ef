package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A heartbeat that is resent if its connection is lost. Otherwise the Raft engine would wait for
 * the next heartbeat, and a leader steps down after four unanswered ones, so connection resets
 * alone could depose a leader. To the engine, a resent heartbeat merely looks delayed.
 */
final class HeartbeatCall implements InvokeCallback {
    static final int MAX_SENDS = 3;

    private final PeerLink link;
    private final Message heartbeat;
    private final InvokeCallback callback;
    private final long deadlineNanos;
    private final int sendCount;

    private HeartbeatCall(
            PeerLink link,
            Message heartbeat,
            InvokeCallback callback,
            long deadlineNanos,
            int sendCount) {
        this.link = link;
        this.heartbeat = heartbeat;
        this.callback = callback;
        this.deadlineNanos = deadlineNanos;
        this.sendCount = sendCount;
    }

    static void send(PeerLink link, Message heartbeat, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        link.call(
                heartbeat,
                new HeartbeatCall(link, heartbeat, callback, deadlineNanos, 1),
                timeoutMillis);
    }

    @Override
    public void complete(@Nullable Object answer, @Nullable Throwable failure) {
        long remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (!(failure instanceof ConnectionLostException)
                || sendCount == MAX_SENDS
                || remainingMillis <= 0
                || !link.canReconnect()) {
            callback.complete(answer, failure);
            return;
        }
        try {
            link.call(
                    heartbeat,
                    new HeartbeatCall(link, heartbeat, callback, deadlineNanos, sendCount + 1),
                    remainingMillis);
        } catch (RemotingException notSent) {
            callback.complete(null, notSent);
        }
    }

    @Override
    public @Nullable Executor executor() {
        return callback.executor();
    }
}
