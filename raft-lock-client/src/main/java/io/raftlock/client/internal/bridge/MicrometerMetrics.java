package io.raftlock.client.internal.bridge;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.io.LogQueue;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client's meters in the application's registry. Micrometer is optional, so no other class may
 * load its meter types. For use by any thread.
 */
public final class MicrometerMetrics implements ClientMetrics {
    private static final ClientLog LOG = new ClientLog(MicrometerMetrics.class);
    private static final String PREFIX = "raftlock.client.";
    private static final String CONNECTED = PREFIX + "connected";
    private static final String CLIENT = "client";
    private static final int MAX_QUEUED_UPDATES = 100_000;

    private final MeterRegistry registry;
    private final Function<? super String, String> lockNameToTag;
    private final Tags tags;
    private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();
    private final Map<String, LockMeters> metersByLockTag = new ConcurrentHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger cached = new AtomicInteger();
    private final AtomicInteger connected = new AtomicInteger();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final LogQueue backgroundUpdates =
            new LogQueue(
                    task -> ClientThreads.daemon("raft-lock-metrics", task),
                    MAX_QUEUED_UPDATES,
                    dropped -> {});
    private boolean isClosed;

    /**
     * Creates the metrics of one client.
     *
     * @param lockNameToTag maps a lock name to the value of the {@code lock} tag
     */
    private MicrometerMetrics(
            MeterRegistry registry, Function<? super String, String> lockNameToTag, String client) {
        this.registry = registry;
        this.lockNameToTag = lockNameToTag;
        this.tags = Tags.of(CLIENT, client);
    }

    /** Registers a client's meters. An exception from the registry propagates to the caller. */
    public static ClientMetrics create(
            MeterRegistry registry,
            Function<? super String, String> lockNameToTag,
            String clientName) {
        // Clients with the same name would share meters, and the first to close would remove them.
        synchronized (MicrometerMetrics.class) {
            String client = clientName;
            for (int number = 2; isClientNameTaken(registry, client); number++) {
                client = clientName + "-" + number;
            }
            MicrometerMetrics metrics = new MicrometerMetrics(registry, lockNameToTag, client);
            metrics.addGauges();
            return metrics;
        }
    }

    private static boolean isClientNameTaken(MeterRegistry registry, String client) {
        return registry.find(CONNECTED).tag(CLIENT, client).meter() != null;
    }

    private void addGauges() {
        addGauge(CONNECTED, connected, "1 while the client is connected to a leader, otherwise 0");
        addGauge(PREFIX + "waiting", waiting, "Calls currently waiting for a lock");
        addGauge(PREFIX + "held", held, "Locks currently held by the client");
        addGauge(PREFIX + "cached", cached, "Cached locks that are not in use");
    }

    private void addGauge(String name, AtomicInteger value, String description) {
        meters.add(
                Gauge.builder(name, value, AtomicInteger::get)
                        .tags(tags)
                        .description(description)
                        .register(registry));
    }

    /** The meters of the locks that share a tag. */
    private final class LockMeters {
        private final Map<Outcome, Timer> acquires = new EnumMap<>(Outcome.class);
        private final Map<LossReason, Counter> losses = new EnumMap<>(LossReason.class);
        private final Timer holds;
        private final Counter cacheHits;

        LockMeters(String tagValue) {
            Tags lockTags = tags.and("lock", tagValue);
            for (Outcome outcome : Outcome.values()) {
                acquires.put(
                        outcome,
                        add(
                                Timer.builder(PREFIX + "acquires")
                                        .tags(lockTags.and("outcome", lowerCase(outcome)))
                                        .description("Time from the call to its result")
                                        .register(registry)));
            }
            for (LossReason reason : LossReason.values()) {
                if (reason != LossReason.CLIENT_CLOSED) {
                    losses.put(
                            reason,
                            add(
                                    Counter.builder(PREFIX + "losses")
                                            .tags(lockTags.and("reason", lowerCase(reason)))
                                            .description("Locks that were lost while held")
                                            .register(registry)));
                }
            }
            cacheHits =
                    add(
                            Counter.builder(PREFIX + "cache.hits")
                                    .tags(lockTags)
                                    .description("Acquires served from the client's cache")
                                    .register(registry));
            holds =
                    add(
                            Timer.builder(PREFIX + "holds")
                                    .tags(lockTags)
                                    .description("Time from the grant to the end of the hold")
                                    .register(registry));
        }

        private <M extends Meter> M add(M meter) {
            meters.add(meter);
            return meter;
        }
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void waiting() {
        waiting.incrementAndGet();
    }

    /** Records that an acquire has finished, whether or not it obtained the lock. */
    @Override
    public void acquired(LockRequest lock, Outcome outcome, long nanos) {
        waiting.decrementAndGet();
        update(lock, lockMeters -> record(lockMeters.acquires.get(outcome), nanos));
    }

    @Override
    public void held(int change) {
        held.addAndGet(change);
    }

    @Override
    public void cached(int change) {
        cached.addAndGet(change);
    }

    @Override
    public void cacheHit(LockRequest lock) {
        update(lock, lockMeters -> lockMeters.cacheHits.increment());
    }

    @Override
    public void heldFor(LockRequest lock, long nanos) {
        update(lock, lockMeters -> record(lockMeters.holds, nanos));
    }

    private static void record(@Nullable Timer timer, long nanos) {
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void lost(LockRequest lock, LossReason reason) {
        update(
                lock,
                lockMeters ->
                        Optional.ofNullable(lockMeters.losses.get(reason))
                                .ifPresent(Counter::increment));
    }

    @Override
    public void connected(boolean isConnected) {
        connected.set(isConnected ? 1 : 0);
    }

    private void update(LockRequest lock, Consumer<LockMeters> change) {
        ClientThreads.runAside(backgroundUpdates, () -> updateNow(lock, change));
    }

    /**
     * Applies an update. Anything that the application's registry or tag function throws is caught,
     * because locks must keep working.
     */
    private void updateNow(LockRequest lock, Consumer<LockMeters> change) {
        try {
            String tag = lockNameToTag.apply(LockKey.labelOf(lock.name(), lock.terms().others()));
            LockMeters lockMeters = metersByLockTag.get(tag);
            Optional.ofNullable(lockMeters == null ? addMeters(tag) : lockMeters).ifPresent(change);
        } catch (RuntimeException | Error thrown) {
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn("could not record metrics for the lock \"{}\"", lock.name(), thrown);
            }
        }
    }

    private synchronized @Nullable LockMeters addMeters(String tag) {
        return isClosed ? null : metersByLockTag.computeIfAbsent(tag, LockMeters::new);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(meters).forEach(registry::remove);
        meters.clear();
    }
}
