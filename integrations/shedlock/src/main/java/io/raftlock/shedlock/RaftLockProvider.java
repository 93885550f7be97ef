package io.raftlock.shedlock;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.Utils;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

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
 * <p>A lock stays taken until it is unlocked or its {@code lockAtMostFor} is over, and at least for
 * its {@code lockAtLeastFor}, by the clock of the cluster. That is so even if the program ends or
 * is cut off from the cluster: a lock does not end with the client's session.
 */
public final class RaftLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLockProvider.class);

    /** Unlocking and extending replace the time for which the lock was to stay taken. */
    private static final AcquireOptions NEW_TIMES = AcquireOptions.defaults().replacingMinHold();

    private final RaftLockClient client;
    private final String prefix;

    /** Makes a provider whose locks have the same names in ShedLock and in the cluster. */
    public RaftLockProvider(RaftLockClient client) {
        this(client, "");
    }

    /**
     * Makes a provider whose locks are apart from those of other applications.
     *
     * @param client stays open; close it after the last task has ended
     * @param prefix precedes each name in the cluster; ends with a separator, as in {@code
     *     "billing/"}
     */
    public RaftLockProvider(RaftLockClient client, String prefix) {
        this.client = Objects.requireNonNull(client, "client");
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    /**
     * Takes the lock if it is free. Does not wait for it.
     *
     * @return the lock, or empty if it is taken
     * @throws io.raftlock.client.ClusterUnavailableException if the cluster does not answer within
     *     the client's request timeout
     * @throws io.raftlock.client.LockRefusedException if the cluster refused, or the name is not
     *     that of a lock
     * @throws IllegalArgumentException if {@code lockAtMostFor} is zero or more than ten years
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        if (configuration.getLockAtMostFor().isZero()) {
            throw new IllegalArgumentException(
                    "lockAtMostFor of the lock \"%s\" must be more than zero"
                            .formatted(configuration.getName()));
        }
        return client.lock(prefix + configuration.getName())
                .tryAcquire(Duration.ZERO, keptFor(configuration.getLockAtMostFor()))
                .map(grant -> new DetachedLock(configuration, grant));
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

        DetachedLock(LockConfiguration configuration, LockGrant grant) {
            super(configuration);
            hold = grant.detach(configuration.getLockAtMostFor());
        }

        @Override
        protected void doUnlock() {
            Duration age = Duration.ofNanos(System.nanoTime() - sinceNanos);
            Duration left = lockConfiguration.getLockAtLeastFor().minus(age);
            boolean isFree = left.isNegative() || left.isZero();
            client.takeUp(hold, isFree ? NEW_TIMES : keptFor(left))
                    .ifPresentOrElse(LockGrant::close, this::warn);
        }

        private void warn() {
            LOG.warn(
                    "the lock \"{}\" had ended before it was unlocked, so its task may have run"
                            + " elsewhere at the same time: set a longer lockAtMostFor than {}, or"
                            + " extend the lock",
                    lockConfiguration.getName(),
                    lockConfiguration.getLockAtMostFor());
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            return client.takeUp(hold, keptFor(extended.getLockAtMostFor()))
                    .map(grant -> new DetachedLock(extended, grant));
        }
    }
}
