package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keep-alives waiting for the leader to confirm its leadership with a majority. Any thread may add;
 * the tick thread drains the queue. There may be many thousands per second, so only the first of a
 * batch wakes the tick thread.
 */
final class KeepAliveInbox {
    static final int MAX_WAITING = 500_000;

    record KeepAlive(SessionId session, KeepAliveReply reply) {}

    private final BlockingQueue<KeepAlive> queue = new LinkedBlockingQueue<>(MAX_WAITING);
    private final AtomicBoolean needsWakeUp = new AtomicBoolean(true);
    private final Executor tickThread;

    KeepAliveInbox(Executor tickThread) {
        this.tickThread = tickThread;
    }

    /**
     * Adds a keep-alive, or reports it as unconfirmed if the queue is full. For use by any thread.
     */
    void add(SessionId session, KeepAliveReply reply) {
        if (!queue.offer(new KeepAlive(session, reply))) {
            reply.unconfirmed();
        } else if (needsWakeUp.compareAndSet(true, false)) {
            // An empty task is enough: the tick thread calls SessionTicker.turn after its tasks.
            tickThread.execute(() -> {});
        }
    }

    /** Returns whether any keep-alive is waiting. If not, the next one wakes the tick thread. */
    boolean hasWaiting() {
        if (queue.isEmpty()) {
            needsWakeUp.set(true);
            // Check again: a keep-alive added before the flag was set did not trigger a wake-up.
            return !queue.isEmpty();
        }
        return true;
    }

    List<KeepAlive> takeAll() {
        List<KeepAlive> batch = new ArrayList<>(queue.size());
        queue.drainTo(batch);
        return batch;
    }
}
