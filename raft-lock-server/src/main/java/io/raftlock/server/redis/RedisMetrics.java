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
import java.util.regex.Pattern;

/** The metrics of the Redis port. Written by the port's thread, and read by any thread. */
final class RedisMetrics implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(RedisMetrics.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_WARNINGS_PER_INTERVAL = 10;

    /**
     * The usual commands on data that the port does not serve. Other unknown commands are not
     * logged, because clients try many while they connect.
     */
    private static final Pattern DATA_COMMANDS =
            Pattern.compile(
                    """
                    P?SETEX | MSET | GETEX | GETSET | APPEND | STRLEN | (GET|SET)(BIT|RANGE)
                    | H?INCR(BY|BYFLOAT)? | DECR(BY)? | BIT(COUNT|FIELD)
                    | KEYS | [HSZ]?SCAN | TYPE | RENAME(NX)? | PERSIST | P?EXPIREAT | FLUSH(DB|ALL)
                    | H(SET|SETNX|MSET|MGET|GETALL|DEL|KEYS|VALS|LEN)
                    | B?[LR](PUSH|POP|POPLPUSH|MOVE) | L(RANGE|LEN|INDEX|REM|SET|TRIM)
                    | S(ADD|REM|POP|CARD|MEMBERS|M?ISMEMBER|RANDMEMBER)
                    | Z(ADD|CARD|COUNT|INCRBY|SCORE|RANK|(REM|REV|RANGE|POP)[A-Z]{0,12})
                    | X(ADD|READ|READGROUP|RANGE|GROUP) | PF(ADD|COUNT) | GEO(ADD|SEARCH) | PUBLISH
                    """,
                    Pattern.COMMENTS);

    // The number of commands with each outcome.
    final AtomicLong done = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    final AtomicLong unknown = new AtomicLong();

    private final AtomicLong refusedScripts = new AtomicLong();
    private final AtomicLong policyRefusals = new AtomicLong();
    private final IntSupplier connections;

    /** The refusal reasons logged in this interval, truncated so that similar ones are equal. */
    private final Set<String> loggedReasons = new HashSet<>();

    private long intervalStartNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;
    private long dataWarningNanos = intervalStartNanos;

    RedisMetrics(IntSupplier connections) {
        this.connections = connections;
    }

    /**
     * Counts and logs the refusal of a command that Redis would have accepted. The refusal is
     * logged because libraries often swallow the error, and silently skip a job or leave a lock
     * held until it expires. Each kind of reason is logged at most once a minute.
     */
    void recordPolicyRefusal(String host, Refusal refusal) {
        policyRefusals.incrementAndGet();
        if (refusal instanceof UnsupportedScript) {
            refusedScripts.incrementAndGet();
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - intervalStartNanos >= WARNING_INTERVAL_NANOS) {
            intervalStartNanos = nowNanos;
            loggedReasons.clear();
        }
        String reason = String.valueOf(refusal.getMessage()).substring(Refusal.POLICY.length());
        // Compare reasons only up to their first digit, so that varying numbers count as one kind.
        if (loggedReasons.size() < MAX_WARNINGS_PER_INTERVAL
                && loggedReasons.add(Words.excerpt(reason).replaceAll("[0-9].*", ""))) {
            LOG.warn(
                    "Redis port: refused a {} from {}: {}",
                    refusal instanceof UnsupportedScript ? "script" : "command",
                    host,
                    OneLine.of(reason));
        }
    }

    /**
     * Logs a data command, at most once a minute. Its sender probably reads from this port too,
     * which looks like an empty Redis and causes no error.
     */
    void recordUnsupportedCommand(String host, String upperCaseName) {
        long nowNanos = System.nanoTime();
        if (nowNanos - dataWarningNanos >= WARNING_INTERVAL_NANOS
                && DATA_COMMANDS.matcher(upperCaseName).matches()) {
            dataWarningNanos = nowNanos;
            LOG.warn(
                    "Redis port: {} sent the data command {}, but this port serves only locks and its reads find no data: keep data on Redis with a separate client; for Spring Boot, see docs/integrations/redisson.md",
                    host,
                    upperCaseName);
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("raftlock.redis.connections", connections::getAsInt)
                .description("Open connections to the Redis port")
                .register(registry);
        bind(registry, "done", done);
        bind(registry, "refused", refused);
        bind(registry, "unknown", unknown);
        FunctionCounter.builder("raftlock.redis.policy.refusals", policyRefusals, AtomicLong::get)
                .description("Commands that the Redis port refused but Redis would have accepted")
                .register(registry);
        FunctionCounter.builder("raftlock.redis.scripts.refused", refusedScripts, AtomicLong::get)
                .description("Scripts that the Redis port did not understand")
                .register(registry);
    }

    private static void bind(MeterRegistry registry, String outcome, AtomicLong count) {
        FunctionCounter.builder("raftlock.redis.commands", count, AtomicLong::get)
                .description("Commands handled by the Redis port, by outcome")
                .tag("outcome", outcome)
                .register(registry);
    }
}
