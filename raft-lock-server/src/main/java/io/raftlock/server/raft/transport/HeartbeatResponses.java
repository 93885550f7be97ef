package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Keeps the engine from counting a refused heartbeat as an accepted one. Thread-safe.
 *
 * <p>To confirm its leadership, the engine gives all peers the same closure, which stores a
 * response and then, in a separate step, counts whatever is stored. An acceptance that arrives
 * between the two steps of a refusal would count twice, so a refusal is handled under an exclusive
 * lock. Acceptances may overlap: they are interchangeable, and a callback that is blocked on one
 * peer's replicator must not delay the responses of other peers.
 */
final class HeartbeatResponses {
    private final ReadWriteLock responseLock = new ReentrantReadWriteLock();

    InvokeCallback guard(InvokeCallback engineCallback) {
        return new InvokeCallback() {
            @Override
            public void complete(@Nullable Object response, @Nullable Throwable failure) {
                boolean isRefusal =
                        response instanceof AppendEntriesResponse append && !append.getSuccess();
                Lock lock = isRefusal ? responseLock.writeLock() : responseLock.readLock();
                lock.lock();
                try {
                    engineCallback.complete(response, failure);
                } finally {
                    lock.unlock();
                }
            }

            @Override
            public @Nullable Executor executor() {
                return engineCallback.executor();
            }
        };
    }
}
