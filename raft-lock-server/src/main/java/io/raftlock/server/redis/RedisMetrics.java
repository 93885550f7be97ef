package io.raftlock.server.redis;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** What the port counts. Written by its thread, read by any. */
final class RedisMetrics implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(RedisMetrics.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    final AtomicLong done = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    final AtomicLong unknown = new AtomicLong();

    private final AtomicLong refusedScripts = new AtomicLong();
    private final IntSupplier connections;
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    RedisMetrics(IntSupplier connections) {
        this.connections = connections;
    }

    /** Libraries often swallow the failure of a release, and the lock then stays until its end. */
    void scriptRefused(RedisCaller caller, UnsupportedScript why) {
        refusedScripts.incrementAndGet();
        long nowNanos = System.nanoTime();
        if (nowNanos - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = nowNanos;
            LOG.warn("Redis port: refused a script of {}: {}", caller.host(), why.getMessage());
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
