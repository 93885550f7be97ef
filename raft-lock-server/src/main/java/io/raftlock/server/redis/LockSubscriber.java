package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;
import io.raftlock.server.redis.LockChannels.Subscription;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Handles one connection's subscriptions to the {@link LockChannels}. */
final class LockSubscriber {
    static final int MAX_PER_CONNECTION = 1_000;
    private static final int MAX_PER_NODE = 10_000;

    /** What a connection may have even if the node is at its limit. Redisson uses 5 by default. */
    private static final int RESERVED = 5;

    private final LockChannels channels;
    private final Upstreams upstreams;
    private final Commands.Events events;
    private final Map<String, Subscription> byChannel = new LinkedHashMap<>();
    private boolean isClosed;

    LockSubscriber(LockChannels channels, Upstreams upstreams, Commands.Events events) {
        this.channels = channels;
        this.upstreams = upstreams;
        this.events = events;
    }

    static boolean isSubscriptionToLocks(List<String> words) {
        return words.size() > 1
                && words.get(0).equalsIgnoreCase("SUBSCRIBE")
                && words.stream().skip(1).allMatch(RedissonNames::isChannel);
    }

    boolean isSubscribed() {
        return !byChannel.isEmpty();
    }

    /**
     * Handles SUBSCRIBE, once all earlier commands have been answered. It needs no leader, so that
     * waiters can resubscribe during an election, unless this node finds that the caller lacks a
     * right.
     */
    CompletableFuture<Reply> subscribe(List<String> words, RedisCaller caller, KeyNames names) {
        List<String> requested = words.subList(1, words.size());
        CompletableFuture<?> permitted = CompletableFuture.completedFuture(null);
        for (String channel : requested) {
            List<LockName> locks = locksOf(channel, names);
            if (locks.stream().noneMatch(lock -> channels.mayWatch(caller, lock))) {
                permitted =
                        permitted.thenCompose(
                                _ -> upstreams.of(caller).readVersions(locks.subList(0, 1)));
            }
        }
        return permitted.thenApply(_ -> add(requested, caller, names));
    }

    private static List<LockName> locksOf(String channel, KeyNames names) {
        List<LockName> locks = new ArrayList<>(2);
        for (String key : RedissonNames.keysOfChannel(channel)) {
            try {
                locks.add(names.lockNameOf(key));
            } catch (Refusal tooLong) {
                // The second key is longer by its braces, so the first may still be valid.
                if (locks.isEmpty()) {
                    throw tooLong;
                }
            }
        }
        return locks;
    }

    private Reply add(List<String> requested, RedisCaller caller, KeyNames names) {
        long added = requested.stream().filter(channel -> !byChannel.containsKey(channel)).count();
        if (byChannel.size() + added
                > (channels.size() + added > MAX_PER_NODE ? RESERVED : MAX_PER_CONNECTION)) {
            throw Refusal.byPolicy(
                    "a connection may wait for %s locks, and for %s once its node has %s subscriptions: wait for fewer, or use more connections"
                            .formatted(MAX_PER_CONNECTION, RESERVED, MAX_PER_NODE));
        }
        List<Reply> replies = new ArrayList<>();
        for (String channel : requested) {
            if (!isClosed && !byChannel.containsKey(channel)) {
                Subscription subscription =
                        new Subscription(
                                caller,
                                locksOf(channel, names),
                                () -> events.onWakeUp(wakeUp(channel)));
                byChannel.put(channel, subscription);
                channels.add(subscription);
            }
            replies.add(push("subscribe", channel, new Reply.Int(byChannel.size())));
        }
        for (String channel : requested) {
            Subscription subscription = byChannel.get(channel);
            if (subscription != null && channels.wakesOnSubscribing(subscription)) {
                replies.add(wakeUp(channel));
            }
        }
        events.onSubscribed();
        return new Reply.Several(replies);
    }

    Reply unsubscribe(List<String> words) {
        List<Reply> replies = new ArrayList<>();
        for (String channel :
                words.size() == 1
                        ? List.copyOf(byChannel.keySet())
                        : words.subList(1, words.size())) {
            Subscription subscription = byChannel.remove(channel);
            if (subscription != null) {
                channels.remove(subscription);
            }
            replies.add(push("unsubscribe", channel, new Reply.Int(byChannel.size())));
        }
        return new Reply.Several(replies);
    }

    void close() {
        isClosed = true;
        byChannel.values().forEach(channels::remove);
        byChannel.clear();
    }

    private static Reply wakeUp(String channel) {
        return push("message", channel, new Reply.Bulk("0"));
    }

    private static Reply push(String kind, String channel, Reply content) {
        return new Reply.Push(List.of(new Reply.Bulk(kind), new Reply.Bulk(channel), content));
    }
}
