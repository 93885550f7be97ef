package io.raftlock.server.redis;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** The metrics of the Redis port. Written by the port's thread, and read by any thread. */
final class RedisMetrics implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(RedisMetrics.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_WARNINGS = 10;

    final AtomicLong done = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    final AtomicLong unknown = new AtomicLong();

    private final AtomicLong refusedScripts = new AtomicLong();
    private final AtomicLong refusedByPolicy = new AtomicLong();
    private final IntSupplier connections;

    /** The prefixes of the reasons that were logged in this interval. */
    private final Set<String> logged = new HashSet<>();

    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    RedisMetrics(IntSupplier connections) {
        this.connections = connections;
    }

    /**
     * Counts and logs a policy refusal. Libraries often swallow errors, so that a job is skipped or
     * a lock stays until its expiry. Each kind of reason is logged once a minute.
     */
    void refusedByPolicy(String host, Refusal why) {
        refusedByPolicy.incrementAndGet();
        if (why instanceof UnsupportedScript) {
            refusedScripts.incrementAndGet();
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = nowNanos;
            logged.clear();
        }
        String reason = String.valueOf(why.getMessage()).substring(Refusal.POLICY.length());
        if (logged.size() < MAX_WARNINGS
                && logged.add(Words.shown(reason).replaceAll("[0-9].*", ""))) {
            LOG.warn(
                    "Redis port: refused a {} of {}: {}",
                    why instanceof UnsupportedScript ? "script" : "command",
                    host,
                    OneLine.of(reason));
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("raftlock.redis.connections", connections::getAsInt)
                .description("Connections of the Redis port")
                .register(registry);
        bind(registry, "done", done);
        bind(registry, "refused", refused);
        bind(registry, "unknown", unknown);
        FunctionCounter.builder("raftlock.redis.policy.refusals", refusedByPolicy, AtomicLong::get)
                .description("Commands that the Redis port refused, and Redis would have accepted")
                .register(registry);
        FunctionCounter.builder("raftlock.redis.scripts.refused", refusedScripts, AtomicLong::get)
                .description("Scripts that the Redis port did not understand")
                .register(registry);
    }

    private static void bind(MeterRegistry registry, String outcome, AtomicLong count) {
        FunctionCounter.builder("raftlock.redis.commands", count, AtomicLong::get)
                .description("Commands of the Redis port")
                .tag("outcome", outcome)
                .register(registry);
    }
}
