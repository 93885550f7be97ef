package io.raftlock.shedlock;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;
import io.raftlock.protocol.OneLine;

import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A ShedLock provider whose locks are kept by a raft-lock cluster:
 *
 * <pre>{@code
 * @Bean
 * LockProvider lockProvider(RaftLockClient client) {
 *     return new RaftLockProvider(client, "billing/");
 * }
 * }</pre>
 *
 * <p>A lock stays held until it is unlocked or its {@code lockAtMostFor} has elapsed, and at least
 * for its {@code lockAtLeastFor}, as measured by the cluster's clock. This is true even if the
 * application exits or is cut off from the cluster: a lock does not end with the client's session.
 * If a lock is lost before its job has ended, because {@code lockAtMostFor} has elapsed or by a
 * forced release, its unlock throws {@link LockException}.
 */
public final class RaftLockProvider implements ExtensibleLockProvider, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLockProvider.class);

    /** Unlocking and extending replace the time for which the lock was to stay taken. */
    private static final AcquireOptions NEW_TIMES = AcquireOptions.defaults().replacingMinHold();

    /** As long as Spring waits for each phase of a shutdown by default. */
    private static final long CLOSE_SECONDS = 30;

    /** One for each lock that is taken; completes when it is unlocked or its time is over. */
    private final Set<CompletableFuture<Void>> running = ConcurrentHashMap.newKeySet();

    private final RaftLockClient client;
    private final String prefix;

    /** Creates a provider whose locks have the same names in ShedLock and in the cluster. */
    public RaftLockProvider(RaftLockClient client) {
        this(client, "");
    }

    /**
     * Creates a provider whose locks are separate from those of other applications.
     *
     * @param client the client, which the provider does not close; close it after this provider, or
     *     with {@link RaftLockClient#close(Duration)}
     * @param prefix prepended to each name in the cluster; should end with a separator, as in
     *     {@code "billing/"}
     */
    public RaftLockProvider(RaftLockClient client, String prefix) {
        this.client = Objects.requireNonNull(client, "client");
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    /**
     * Acquires the lock if it is free, without waiting.
     *
     * @return the lock, or empty if it is already held
     * @throws ClusterUnavailableException if the cluster does not respond within the client's
     *     request timeout
     * @throws io.raftlock.client.LockRefusedException if the cluster refused the request, or the
     *     name is not a valid lock name
     * @throws IllegalArgumentException if {@code lockAtMostFor} is zero or more than ten years
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        if (configuration.getLockAtMostFor().isZero()) {
            throw new IllegalArgumentException(
                    "lockAtMostFor of the lock \"%s\" must be positive"
                            .formatted(configuration.getName()));
        }
        AcquireOptions options = keptFor(configuration.getLockAtMostFor());
        return take(
                configuration,
                () ->
                        client.lock(prefix + configuration.getName())
                                .tryAcquire(Duration.ZERO, options),
                grant -> JobToken.begin(configuration.getName(), grant.token()));
    }

    /** The client must not close between the grant and the detach, so the delay begins first. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private Optional<SimpleLock> take(
            LockConfiguration configuration,
            Supplier<Optional<LockGrant>> attempt,
            Function<LockGrant, JobToken> token) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        running.add(ended);
        client.delayCloseUntil(ended.whenComplete((result, failure) -> running.remove(ended)));
        Optional<SimpleLock> lock = Optional.empty();
        try {
            lock = attempt.get().map(grant -> new DetachedLock(configuration, grant, ended, token));
            return lock;
        } finally {
            if (lock.isEmpty()) {
                ended.complete(null);
            }
        }
    }

    /**
     * Returns the fencing token of the job that this thread is running, to pass to a guard. It
     * stays the same when the lock is extended, and after it has expired.
     *
     * @param name the name of the lock in ShedLock, without the prefix
     * @throws IllegalStateException if this thread has not acquired that lock, or has unlocked it
     */
    public static FencingToken fencingToken(String name) {
        return JobToken.ofThisThread(Objects.requireNonNull(name, "name"));
    }

    /**
     * Waits up to 30 seconds for running jobs to unlock, unless the client is already closed.
     * Spring calls this before it closes the client's bean. An interrupt ends the wait, and the
     * interrupt flag stays set.
     */
    @Override
    public void close() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
        try {
            // An extension replaces the future of its lock.
            while (!running.isEmpty() && client.sessionState() != SessionState.CLOSED) {
                CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                        .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException stillRunning) {
            LOG.warn(
                    "jobs were still running after {} s; their locks stay held until lockAtMostFor has elapsed",
                    CLOSE_SECONDS);
        }
    }

    /**
     * Keeps the lock taken from the first moment, in case that the session ends before the hold is
     * detached.
     */
    private static AcquireOptions keptFor(Duration time) {
        return NEW_TIMES.minHold(time).metadata("locked by " + Utils.getHostname());
    }

    /** A lock that no session holds: whoever ends or extends it takes it up first. */
    private final class DetachedLock extends AbstractSimpleLock {
        private final DetachedHold hold;
        private final long sinceNanos = System.nanoTime();

        private final CompletableFuture<Void> ended;
        private final JobToken token;
        private final AtomicBoolean isUnlocked = new AtomicBoolean();

        DetachedLock(
                LockConfiguration configuration,
                LockGrant grant,
                CompletableFuture<Void> ended,
                Function<LockGrant, JobToken> token) {
            super(configuration);
            hold = grant.detach(configuration.getLockAtMostFor());
            this.ended =
                    ended.completeOnTimeout(
                            null,
                            configuration.getLockAtMostFor().toMillis(),
                            TimeUnit.MILLISECONDS);
            this.token = token.apply(grant);
        }

        /**
         * Fails only if the lock was lost. ShedLock unlocks in a {@code finally} block, where an
         * exception replaces the outcome of the job.
         */
        @Override
        protected void doUnlock() {
            // ShedLock refuses a second call only if the first has returned normally.
            if (isUnlocked.getAndSet(true)) {
                return;
            }
            Duration age = Duration.ofNanos(System.nanoTime() - sinceNanos);
            Duration left = lockConfiguration.getLockAtLeastFor().minus(age);
            boolean isFree = left.isNegative() || left.isZero();
            try {
                client.takeUp(hold, isFree ? NEW_TIMES : keptFor(left))
                        .orElseThrow(() -> lost(age))
                        .close();
            } catch (ClusterUnavailableException
                    | OutcomeUnknownException
                    | LockLostException unconfirmed) {
                if (hasOutlastedLimit(age)) {
                    throw lost(age);
                }
                // A grant that is lost here was taken up after the job had ended under its lock.
                LOG.warn(
                        "the lock \"{}\" may stay reserved until its lockAtMostFor has elapsed: {}",
                        OneLine.of(lockConfiguration.getName()),
                        OneLine.of(String.valueOf(unconfirmed.getMessage())));
            } finally {
                token.end();
                ended.complete(null);
            }
        }

        private boolean hasOutlastedLimit(Duration age) {
            Duration limit = lockConfiguration.getLockAtMostFor();
            // The cluster's clock may run 1 % faster than this one.
            return age.compareTo(limit.minus(limit.dividedBy(100))) >= 0;
        }

        private LockException lost(Duration age) {
            return new LockException(
                    "the lock \"%s\" was lost before its job ended, so the job may have run elsewhere at the same time: %s"
                            .formatted(
                                    lockConfiguration.getName(),
                                    hasOutlastedLimit(age)
                                            ? "set a longer lockAtMostFor than %s, or extend the lock"
                                                    .formatted(lockConfiguration.getLockAtMostFor())
                                            : "\"raft-lock history\" shows why"));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            AcquireOptions options = keptFor(extended.getLockAtMostFor());
            Optional<SimpleLock> next =
                    take(extended, () -> client.takeUp(hold, options), grant -> token);
            ended.complete(null);
            return next;
        }
    }
}
