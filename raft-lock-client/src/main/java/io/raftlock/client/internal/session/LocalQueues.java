package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.hold.CachedLock;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The queues in which a session's callers wait for a <i>hand-off</i>, which passes a cached lock
 * from one caller to the next without a request to the cluster. Owned by the loop.
 *
 * <p>While the client does not have a lock, one acquire waits in the cluster on behalf of the whole
 * queue. This <i>proxy</i> belongs to no caller, so the client keeps its place in the cluster's
 * queue when callers give up. If the cluster refuses the proxy, each caller asks the cluster itself
 * and gets its own answer.
 */
final class LocalQueues {
    /** The first owner number for proxies, above any that threads and grants will be assigned. */
    private static final long FIRST_PROXY_OWNER = 1L << 52;

    private final Loop loop;
    private final ClientSession session;
    private final LockCache cache;
    private final Map<LockName, Queue> queues = new LinkedHashMap<>();
    private long nextProxyOwner = FIRST_PROXY_OWNER;

    /** The callers that wait for one lock; there is at least one. */
    private static final class Queue {
        final LockName name;
        final String metadata;
        final Set<AcquireCall> calls = new LinkedHashSet<>();
        @Nullable AcquireCall proxy;

        /**
         * Whether the lock is known to be held. While this is false, the lock may be free, and the
         * callers merely waiting for the cluster's response.
         */
        boolean isLockHeld;

        Queue(AcquireCall first) {
            name = first.name();
            metadata = first.lock().metadata();
        }

        /** Returns the first caller that still wants the lock, and drops those ahead of it. */
        @Nullable AcquireCall head() {
            for (Iterator<AcquireCall> iterator = calls.iterator();
                    iterator.hasNext();
                    iterator.remove()) {
                AcquireCall call = iterator.next();
                if (!call.promise().isSettled()) {
                    return call;
                }
            }
            return null;
        }
    }

    LocalQueues(Loop loop, ClientSession session, LockCache cache) {
        this.loop = loop;
        this.session = session;
        this.cache = cache;
    }

    /** Queues the call locally. Returns false if it must be sent to the cluster instead. */
    boolean tryEnqueue(AcquireCall call) {
        if (!call.spec().handOff().isEnabled() || !call.mayQueue()) {
            return false;
        }
        Queue queue = queues.computeIfAbsent(call.name(), name -> new Queue(call));
        if (!queue.metadata.equals(call.lock().metadata())) {
            return false;
        }
        session.joinLocally(call);
        queue.calls.add(call);
        if (queue.isLockHeld) {
            call.queuedLocally(loop.nanoTime());
        }
        advance(queue.name);
        return true;
    }

    /** Removes the call if it is queued. */
    void giveUp(AcquireCall call) {
        Queue queue = queues.get(call.name());
        if (queue != null && queue.calls.remove(call)) {
            advance(queue.name);
        }
    }

    /** Whether callers wait to be handed this hold. */
    boolean hasWaitersFor(Hold clusterHold) {
        return isProxyHold(clusterHold) && queues.containsKey(clusterHold.name());
    }

    /**
     * Whether the hold was granted to a proxy. Only then does the cluster know that callers may be
     * queued locally.
     */
    private static boolean isProxyHold(Hold clusterHold) {
        return clusterHold.owner() >= FIRST_PROXY_OWNER;
    }

    /**
     * Serves the lock's first waiter if possible, by a hand-off or by requesting the lock from the
     * cluster. Called whenever the queue, the lock's current user or its supply of tokens changes.
     */
    void advance(LockName name) {
        Queue queue = queues.get(name);
        AcquireCall head = queue == null ? null : queue.head();
        if (queue == null || head == null) {
            remove(name);
        } else if (queue.proxy == null) {
            CachedLock lock = cache.find(name);
            if (lock == null) {
                sendProxy(queue, head);
            } else if (isProxyHold(lock.granted())) {
                handOff(queue, head, lock);
            } else {
                cache.evict(name);
            }
        }
    }

    private void remove(LockName name) {
        Queue queue = queues.remove(name);
        AcquireCall proxy = queue == null ? null : queue.proxy;
        if (proxy != null && proxy.abandon()) {
            session.giveUp(proxy);
        }
        CachedLock lock = cache.find(name);
        if (lock != null) {
            lock.setAwaited(false);
            if (lock.isRecalledAndUnused()) {
                cache.evict(name);
            }
        }
    }

    private void handOff(Queue queue, AcquireCall head, CachedLock lock) {
        // Mark the lock as awaited before checking whether it is in use. From then on, no other
        // thread can take it from the cache, and each release is reported to the loop.
        lock.setAwaited(true);
        boolean isInUse = lock.use() != null;
        if (isInUse) {
            markLockHeld(queue);
            return;
        }
        long now = loop.nanoTime();
        if (cache.isSessionSuspect(now) || !lock.mayHandOffTo(head.spec(), now)) {
            cache.evict(queue.name);
            return;
        }
        Hold hold = lock.handOff(head.spec());
        if (hold != null) {
            deliver(queue, hold);
        } else if (!session.isAttached()) {
            // The fencing tokens have run out, and no more can arrive without a connection.
            cache.evict(queue.name);
        }
    }

    private void deliver(Queue queue, Hold hold) {
        AcquireCall head = queue.head();
        if (head == null) {
            // Every caller has given up, so remove the undelivered hold from the metrics.
            hold.forget();
        }
        if (head == null || !head.complete(Optional.of(hold))) {
            session.releaseUnawaited(hold);
        }
        advance(queue.name);
    }

    private void sendProxy(Queue queue, AcquireCall head) {
        AcquireCall proxy =
                head.proxy(nextProxyOwner++, CallPromise.withCallback(_ -> onProxySettled(queue)));
        queue.proxy = proxy;
        session.acquire(proxy);
    }

    /** Called when the cluster has queued an acquire, which may be a proxy. */
    void queued(AcquireCall call) {
        Queue queue = queues.get(call.name());
        if (queue != null && queue.proxy == call) {
            markLockHeld(queue);
        }
    }

    private void markLockHeld(Queue queue) {
        if (!queue.isLockHeld) {
            queue.isLockHeld = true;
            long now = loop.nanoTime();
            List.copyOf(queue.calls).forEach(call -> call.queuedLocally(now));
        }
    }

    /**
     * Passes the proxy's hold to the first waiter. If there is no hold, each waiter asks the
     * cluster itself.
     */
    private void onProxySettled(Queue queue) {
        Optional<Hold> hold = queue.proxy == null ? Optional.empty() : holdOf(queue.proxy);
        queue.proxy = null;
        if (hold.isPresent()) {
            deliver(queue, hold.get());
            return;
        }
        remove(queue.name);
        for (AcquireCall call : queue.calls) {
            if (!call.promise().isSettled()) {
                call.stage(AcquireCall.Stage.REQUESTED);
                session.acquire(call);
            }
        }
    }

    private static Optional<Hold> holdOf(AcquireCall proxy) {
        try {
            return proxy.promise().get();
        } catch (RuntimeException refusal) {
            return Optional.empty();
        }
    }

    /** Returns the callers that wait. */
    List<AcquireCall> waitingCalls() {
        List<AcquireCall> waiters = new ArrayList<>();
        queues.values().forEach(queue -> waiters.addAll(queue.calls));
        return waiters;
    }

    /**
     * Removes all queues and proxies at the end of the session. Returns the calls that were
     * waiting.
     */
    List<AcquireCall> end() {
        List<AcquireCall> waiters = waitingCalls();
        List.copyOf(queues.keySet()).forEach(this::remove);
        return waiters;
    }

    /** Drops all queues after an internal failure. Their calls are failed separately. */
    void abandon() {
        for (Queue queue : queues.values()) {
            if (queue.proxy != null) {
                boolean _ = queue.proxy.abandon();
            }
        }
        queues.clear();
    }
}
