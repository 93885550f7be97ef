package io.raftlock.server.net;

import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.OneLine;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.logging.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Warns about Redlock clients that treat the nodes as independent servers. Such a client sends the
 * same key and value to each node, and never gets a majority, because the nodes share one store in
 * which only the first attempt succeeds. Each node's Redis port opens its own session for a client
 * host, so the mistake shows up as the same acquire attempt in two sessions of one host. For use by
 * any thread.
 */
final class RedlockWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RedlockWatch.class);
    private static final int SLOTS = 256;
    private static final long MATCH_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The length of the shortest value that is tracked. Redlock's values are long and random,
     * whereas short values are often constants.
     */
    private static final int MIN_VALUE_BYTES = 16;

    private record AcquireAttempt(int hash, SessionId session, long atNanos) {}

    private final ReplicatedLog log;
    private final AtomicReferenceArray<AcquireAttempt> recentAttempts =
            new AtomicReferenceArray<>(SLOTS);
    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));

    RedlockWatch(ReplicatedLog log) {
        this.log = log;
    }

    void observe(Request.Transact request, long nowNanos) {
        for (KeyTransaction.Step step : request.transaction().steps()) {
            KeyTransaction.Change change = step.change();
            if (change.action() == KeyTransaction.Action.TAKE
                    && change.value().length() >= MIN_VALUE_BYTES) {
                LockName name = request.transaction().keys().get(change.key());
                int hash = 31 * name.hashCode() + change.value().hashCode();
                warnIfDuplicate(name, new AcquireAttempt(hash, request.session(), nowNanos));
                return;
            }
        }
    }

    private void warnIfDuplicate(LockName name, AcquireAttempt current) {
        AcquireAttempt earlier =
                recentAttempts.getAndSet(Math.floorMod(current.hash(), SLOTS), current);
        if (earlier == null
                || earlier.hash() != current.hash()
                || earlier.session().equals(current.session())
                || current.atNanos() - earlier.atNanos() > MATCH_WINDOW_NANOS
                || !warnings.isDue(current.atNanos())) {
            return;
        }
        String host = hostOf(current);
        if (host.equals(hostOf(earlier)) && warnings.tryAcquire(current.atNanos())) {
            LOG.warn(
                    "Redis port: {} sent the key \"{}\" with one value through several nodes. If that is Redlock, it will never get the lock, because the nodes are one store: give it a single client that uses the nodes as Sentinels (see docs/integrations/redis.md)",
                    OneLine.of(host),
                    OneLine.of(name.value()));
        }
    }

    /** Returns the client host of the attempt, or an empty string if its session has ended. */
    private String hostOf(AcquireAttempt attempt) {
        return log.read(
                state ->
                        state.lastCommand(attempt.session()).isPresent()
                                ? state.client(attempt.session()).host()
                                : "");
    }
}
