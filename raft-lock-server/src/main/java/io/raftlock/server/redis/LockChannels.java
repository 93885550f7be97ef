package io.raftlock.server.redis;

import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.log.Leadership;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Wakes the clients that wait for locks on this node. Owned by the port's thread, except for {@link
 * #holdEnded}.
 *
 * <p>A waiter that misses a release may sleep for ever, and this node does not see every end of a
 * hold: it misses installed snapshots, a lagging log, cached locks and abandoned lock sets. But a
 * waiter that is woken in vain makes a call, and throws if that call meets a failover. So this node
 * polls the leader for each subscription, and sends a reminder only if the call is worth making.
 */
final class LockChannels {
    private static final long REMINDER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TICK_MILLIS = 100;

    /** Each poll is a request, so with many subscriptions the interval grows instead. */
    private static final int MAX_REMINDERS_PER_TICK = 50;

    /** One connection's subscription to a channel, which up to two locks share. */
    static final class Subscription {
        final RedisCaller caller;
        final List<LockName> locks;
        final Runnable wakeUp;

        /** Whether the waiter has not tried since it subscribed, and may have missed a release. */
        private boolean isOwedWakeUp;

        private boolean isPolling;

        /** The tokens of its keys at the last poll. */
        private List<Long> tokens = List.of();

        Subscription(RedisCaller caller, List<LockName> locks, Runnable wakeUp) {
            this.caller = caller;
            this.locks = locks;
            this.wakeUp = wakeUp;
        }
    }

    private static final class Waiters {
        final Set<Subscription> subscriptions = new LinkedHashSet<>(2);
        final AtomicBoolean isWakeUpQueued = new AtomicBoolean();
    }

    private final RedisNode node;
    private final Upstreams upstreams;
    private final GatewayPlatform platform;
    private final Executor loop;
    private final Map<String, Waiters> byLock = new ConcurrentHashMap<>();

    /** All subscriptions, with the times and in the order of their next reminders. */
    private final SequencedMap<Subscription, Long> dueNanos = new LinkedHashMap<>();

    private boolean isTicking;

    LockChannels(RedisNode node, Upstreams upstreams, GatewayPlatform platform, Executor loop) {
        this.node = node;
        this.upstreams = upstreams;
        this.platform = platform;
        this.loop = loop;
    }

    int size() {
        return dueNanos.size();
    }

    boolean mayWatch(RedisCaller caller, LockName lock) {
        Login login = caller.login();
        return node.mayAcquire(login == null ? null : login.user(), lock);
    }

    /**
     * Adds or refreshes a subscription, which hears only of locks that its user may acquire now.
     */
    void add(Subscription subscription) {
        dueNanos.putLast(subscription, platform.nanoTime() + REMINDER_INTERVAL_NANOS);
        for (LockName lock : subscription.locks) {
            if (mayWatch(subscription.caller, lock)) {
                byLock.computeIfAbsent(lock.value(), any -> new Waiters())
                        .subscriptions
                        .add(subscription);
            } else {
                unwatch(subscription, lock);
            }
        }
        if (!isTicking) {
            scheduleTick();
        }
    }

    /**
     * Returns whether to wake a waiter that has just subscribed, whose lock may have become free
     * while it was reconnecting. Without a leader, the next reminder does so instead.
     */
    boolean wakesOnSubscribing(Subscription subscription) {
        subscription.isOwedWakeUp = node.leadership().leaderId().isEmpty();
        return !subscription.isOwedWakeUp;
    }

    void remove(Subscription subscription) {
        dueNanos.remove(subscription);
        subscription.locks.forEach(lock -> unwatch(subscription, lock));
    }

    private void unwatch(Subscription subscription, LockName lock) {
        Waiters waiters = byLock.get(lock.value());
        if (waiters != null
                && waiters.subscriptions.remove(subscription)
                && waiters.subscriptions.isEmpty()) {
            byLock.remove(lock.value());
        }
    }

    /** Wakes the lock's waiters. Called on the apply thread; queues at most one task per lock. */
    void holdEnded(LockName lock) {
        Waiters waiters = byLock.get(lock.value());
        if (waiters != null && waiters.isWakeUpQueued.compareAndSet(false, true)) {
            try {
                loop.execute(
                        () -> {
                            waiters.isWakeUpQueued.set(false);
                            List.copyOf(waiters.subscriptions).forEach(each -> each.wakeUp.run());
                        });
            } catch (RejectedExecutionException closed) {
                // The port has closed, and with it the connections of the waiters.
            }
        }
    }

    private void scheduleTick() {
        isTicking = !dueNanos.isEmpty();
        if (isTicking) {
            platform.schedule(this::remind, TICK_MILLIS);
        }
    }

    private void remind() {
        scheduleTick();
        long nowNanos = platform.nanoTime();
        List<Subscription> due =
                dueNanos.entrySet().stream()
                        .limit(MAX_REMINDERS_PER_TICK)
                        .takeWhile(each -> nowNanos - each.getValue() >= 0)
                        .map(Map.Entry::getKey)
                        .toList();
        due.forEach(this::add);
        Leadership leadership = node.leadership();
        if (leadership.isCutOff()) {
            // There is a leader, which the waiters' other connections may reach.
            due.forEach(each -> each.wakeUp.run());
        } else if (!leadership.leaderId().isEmpty()) {
            due.stream().filter(each -> !each.isPolling).forEach(this::poll);
        }
    }

    private void poll(Subscription subscription) {
        List<LockName> locks =
                subscription.locks.stream()
                        .filter(lock -> mayWatch(subscription.caller, lock))
                        .toList();
        subscription.isPolling = true;
        CompletableFuture.completedFuture(subscription.caller)
                .thenCompose(caller -> upstreams.of(caller).readVersions(locks))
                .handle(
                        (versions, failure) ->
                                failure == null
                                        ? isWorthTrying(subscription, versions)
                                        : !isOutage(failure))
                .thenAccept(
                        isWorthIt -> {
                            subscription.isPolling = false;
                            if (isWorthIt && dueNanos.containsKey(subscription)) {
                                subscription.isOwedWakeUp = false;
                                subscription.wakeUp.run();
                            }
                        });
    }

    /** Other failures, such as a wrong secret, are for the waiter's own call to report. */
    private static boolean isOutage(Throwable failure) {
        return failure.getCause() instanceof Refusal refusal && refusal.isTemporary();
    }

    /**
     * Returns false while the same keys hold the locks. Any other holder may be a cached lock,
     * which only a try recalls.
     */
    private static boolean isWorthTrying(Subscription subscription, List<KeyVersion> versions) {
        List<Long> before = subscription.tokens;
        subscription.tokens =
                versions.stream().filter(KeyVersion::exists).map(KeyVersion::token).toList();
        return subscription.isOwedWakeUp
                || subscription.tokens.isEmpty()
                || subscription.tokens.contains(0L)
                || !subscription.tokens.containsAll(before);
    }
}
