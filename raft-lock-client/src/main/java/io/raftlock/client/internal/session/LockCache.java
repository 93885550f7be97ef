package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.hold.CachedLock;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.SpareTokens;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.RenewCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A session's cached locks. Confined to the client's event loop, except that any thread may call
 * {@link #take}.
 *
 * <p>The cluster sees a cached lock as one hold, while each local acquire begins a new <i>use</i>
 * of it. Any operation other than beginning or ending a use first evicts the lock. Eviction
 * releases an idle lock, and otherwise turns the current use into an ordinary hold of the session.
 */
public final class LockCache implements CachedLock.Owner {

    private final Loop loop;
    private final ClientSession session;
    private final SessionHolds holds;
    private final RequestSender sender;
    private final LocalQueues queues;
    private final Map<LockName, CachedLock> byName = new ConcurrentHashMap<>();

    /** Keyed by the acquire's request number, oldest grant first. */
    private final Map<Long, CachedLock> byNumber = new LinkedHashMap<>();

    /** Calls that are waiting because their cached lock has run out of fencing tokens. */
    private final Set<AcquireCall> tokenWaiters = new LinkedHashSet<>();

    LockCache(Loop loop, ClientSession session, SessionHolds holds, RequestSender sender) {
        this.loop = loop;
        this.session = session;
        this.holds = holds;
        this.sender = sender;
        this.queues = new LocalQueues(loop, session, this);
    }

    LocalQueues queues() {
        return queues;
    }

    @Nullable CachedLock find(LockName name) {
        return byName.get(name);
    }

    /** Queues the call in {@link LocalQueues}. Returns false if the call is not eligible. */
    public boolean queueLocally(AcquireCall call) {
        return queues.tryEnqueue(call);
    }

    /** Adds a lock that the cluster has granted, and returns the hold for the call. */
    Hold add(AcquireCall call, Hold clusterHold, Response.Grant grant) {
        evict(clusterHold.name());
        CachedLock lock =
                new CachedLock(this, clusterHold, new SpareTokens(grant), loop, call.metrics());
        Hold use = lock.firstUse(call.spec());
        byNumber.put(clusterHold.number(), lock);
        byName.put(clusterHold.name(), lock);
        if (grant.spareTokens() <= 0) {
            evict(clusterHold.number());
        } else if (byNumber.size() > session.limits().cachedLocks()) {
            evict(byNumber.keySet().iterator().next());
        }
        return use;
    }

    /**
     * Returns a hold from the cache, or null. Nothing is granted while the session is {@linkplain
     * Lease#suspectInNanos suspect}: like a grant from the cluster, a hold must begin with most of
     * the lease remaining. May be called from any thread.
     */
    public @Nullable Hold take(AcquireCall call) {
        CachedLock lock = byName.get(call.name());
        if (lock == null) {
            return null;
        }
        long now = loop.nanoTime();
        return isSessionSuspect(now) ? null : lock.take(call.spec(), now);
    }

    /** Whether the session has gone so long without a renewal that it may soon be lost. */
    boolean isSessionSuspect(long now) {
        return session.suspectInNanos(now) == 0;
    }

    /**
     * Completes the call from the cache, or lets it wait for more fencing tokens. Returns false if
     * it must be sent to the cluster.
     */
    public boolean serve(AcquireCall call) {
        if (byNumber.isEmpty()) {
            return false;
        }
        CachedLock lock = byName.get(call.name());
        if (lock != null && call.spec().isCacheable() && serve(call, lock)) {
            return true;
        }
        // The call must queue in the cluster even if the holder is in this client, so that the
        // cluster can keep waiters in order and detect deadlocks.
        call.lock().names().forEach(this::evict);
        return false;
    }

    private boolean serve(AcquireCall call, CachedLock lock) {
        Hold hold = take(call);
        if (hold != null) {
            if (!call.complete(Optional.of(hold))) {
                session.releaseUnawaited(hold);
            }
            return true;
        }
        if (session.isAttached() && lock.lacksOnlyTokens(call.spec(), loop.nanoTime())) {
            call.join(session);
            tokenWaiters.add(call);
            return true;
        }
        if (!call.mayQueue() && lock.isBusy()) {
            call.complete(Optional.empty());
            return true;
        }
        return false;
    }

    /** Requests more fencing tokens for the lock, if it is still cached. */
    @Override
    public void renew(CachedLock lock) {
        if (byNumber.containsKey(lock.granted().number())) {
            RenewCall call = new RenewCall(lock.granted());
            call.join(session);
            sender.submitUrgent(call);
        }
    }

    @Override
    public void released(CachedLock lock) {
        queues.advance(lock.granted().name());
    }

    /**
     * Handles the cluster's request to return a lock that another client is waiting for. The lock
     * stays for a few more hand-offs if callers are queued locally, and is evicted otherwise.
     *
     * @param number the request number of the acquire that obtained the lock
     * @return the hold that is using the lock, or null
     */
    @Nullable Hold recall(long number, long recallStartNanos) {
        CachedLock lock = byNumber.get(number);
        if (lock == null || !queues.hasWaitersFor(lock.granted())) {
            return holds.evictAndGet(number);
        }
        lock.recall(recallStartNanos);
        queues.advance(lock.granted().name());
        return byNumber.containsKey(number) ? lock.use() : holds.evictAndGet(number);
    }

    /**
     * Handles the response to a request for more tokens. Without new tokens, the lock is evicted.
     */
    void renewed(Hold clusterHold, Response answer) {
        CachedLock lock = byNumber.get(clusterHold.number());
        if (lock != null
                && answer instanceof Response.Granted renewal
                && lock.renewed(renewal.grant())) {
            resumeWaiters(clusterHold.name());
        } else {
            evict(clusterHold.number());
        }
    }

    private void resumeWaiters(LockName name) {
        queues.advance(name);
        List<AcquireCall> calls =
                tokenWaiters.stream().filter(call -> call.name().equals(name)).toList();
        calls.forEach(tokenWaiters::remove);
        for (AcquireCall call : calls) {
            if (!serve(call)) {
                session.acquire(call);
            }
        }
    }

    void evict(LockName name) {
        CachedLock lock = byName.get(name);
        if (lock != null) {
            evict(lock.granted().number());
        }
    }

    @Override
    public void evict(long number) {
        CachedLock lock = byNumber.remove(number);
        if (lock == null) {
            return;
        }
        byName.remove(lock.granted().name());
        Hold use = lock.evict();
        if (use == null) {
            session.releaseUnawaited(lock.granted());
        } else {
            holds.add(use);
        }
        resumeWaiters(lock.granted().name());
    }

    /**
     * Empties the cache without releasing anything. The current uses of its locks become ordinary
     * holds.
     */
    void abandon() {
        queues.abandon();
        for (Iterator<CachedLock> locks = byNumber.values().iterator();
                locks.hasNext();
                locks.remove()) {
            Hold use = locks.next().evict();
            if (use != null) {
                holds.add(use);
            }
        }
        byName.clear();
    }

    public void evictAll() {
        List.copyOf(byNumber.keySet()).forEach(this::evict);
    }

    /** Returns the current uses of all cached locks. */
    List<Hold> uses() {
        return byNumber.values().stream().map(CachedLock::use).filter(Objects::nonNull).toList();
    }

    /** Returns the calls that are waiting for fencing tokens. */
    List<AcquireCall> waitingCalls() {
        return List.copyOf(tokenWaiters);
    }

    /** Removes the call if it is waiting. */
    void giveUp(AcquireCall call) {
        tokenWaiters.remove(call);
        queues.giveUp(call);
    }
}
