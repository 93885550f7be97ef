package io.raftlock.client;

import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.client.internal.base.OptionValues;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Options for acquiring a lock. Instances are immutable: each method returns a modified copy.
 *
 * <pre>{@code
 * AcquireOptions nightly =
 *         AcquireOptions.defaults().maxHold(Duration.ofMinutes(30)).metadata("nightly job");
 * Optional<LockGrant> grant = client.lock("reports").tryAcquire(Duration.ZERO, nightly);
 * }</pre>
 */
public final class AcquireOptions {
    private static final AcquireOptions DEFAULTS = new AcquireOptions(new OptionValues(), null);

    final OptionValues values;

    /** The policy for outages, or null for the client's default. */
    final @Nullable UnavailablePolicy policy;

    private AcquireOptions(OptionValues values, @Nullable UnavailablePolicy policy) {
        if (values.maxHoldMillis != 0 && values.maxHoldMillis < values.minHoldMillis) {
            throw new IllegalArgumentException(
                    "maxHold must not be less than minHold, but was %s ms and %s ms"
                            .formatted(values.maxHoldMillis, values.minHoldMillis));
        }
        this.values = values;
        this.policy = policy;
    }

    private AcquireOptions with(Consumer<OptionValues> change) {
        return new AcquireOptions(values.with(change), policy);
    }

    /** Returns the default options: a hold lasts as long as its session. */
    public static AcquireOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Limits how long the lock is held, counted from the grant. After that time, the grant is lost
     * with {@link LossReason#MAX_HOLD_REACHED}.
     *
     * @param duration the maximum hold time; rounded up to whole milliseconds; at most ten years
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     */
    public AcquireOptions maxHold(Duration duration) {
        Objects.requireNonNull(duration, "duration");
        return with(copy -> copy.maxHoldMillis = Durations.holdMillis("maxHold", duration));
    }

    /**
     * Keeps the lock unavailable to others for at least the given time, counted from the grant,
     * even if it is released earlier or the application exits. This prevents a short scheduled job
     * from running a second time on a machine whose clock is behind. Applies only to a single
     * mutex, not to lock sets, read-write locks or semaphores.
     *
     * @param duration the minimum hold time; rounded up to whole milliseconds; at most ten years,
     *     and not more than {@link #maxHold}
     * @throws IllegalArgumentException if the time is zero, negative, more than ten years, or more
     *     than {@code maxHold}
     */
    public AcquireOptions minHold(Duration duration) {
        Objects.requireNonNull(duration, "duration");
        return with(copy -> copy.minHoldMillis = Durations.holdMillis("minHold", duration));
    }

    /**
     * Makes {@link RaftLockClient#takeUp} replace the {@link #minHold} of a {@link DetachedHold}
     * with the one in these options, if any. By default, the detached hold's minimum hold time
     * still applies after {@code takeUp}. Other calls ignore this setting.
     */
    public AcquireOptions replacingMinHold() {
        return with(copy -> copy.replacesMinHold = true);
    }

    /**
     * Attaches a string that is shown to anyone who looks up the holder of the lock ({@link
     * RaftLockClient#describe}). Without it, a blocking acquire of a lock that is not cached shows
     * the name of its thread.
     *
     * @param text at most 1024 bytes of UTF-8
     * @throws IllegalArgumentException if the text is longer
     */
    public AcquireOptions metadata(String text) {
        Objects.requireNonNull(text, "text");
        String metadata = Arguments.checkLength(text, "metadata");
        return with(copy -> copy.metadata = metadata);
    }

    /**
     * Reports the position in the queue if the acquire has to wait. The position is reported once,
     * when the acquire is queued, and not again as the queue advances. The listener runs on the
     * client's callback executor; any exception it throws is logged and has no other effect.
     *
     * @param listener receives the initial position
     */
    public AcquireOptions onProgress(Consumer<? super QueuePosition> listener) {
        IntConsumer positionListener =
                listener == null ? null : position -> listener.accept(new QueuePosition(position));
        return with(copy -> copy.onProgress = positionListener);
    }

    /**
     * Sets what the acquire does while the cluster is unavailable to this client. Default: the
     * policy of the client ({@link RaftLockClient.Builder#whenUnavailable}).
     *
     * @param policy the policy for this acquire
     */
    public AcquireOptions whenUnavailable(UnavailablePolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return new AcquireOptions(values, policy);
    }

    /**
     * Makes a timed acquire distinguish a held lock even from a short outage, such as a failover.
     * When the time is up, the acquire returns false or empty only if the cluster has reported that
     * the lock is held and the client is still connected to a leader. Otherwise the acquire fails
     * with {@link ClusterUnavailableException}, which can also happen if the time is too short to
     * connect.
     */
    public AcquireOptions failIfUnavailable() {
        return with(copy -> copy.failsIfUnavailable = true);
    }

    /**
     * Names the owner of the acquire, for cases where several grants belong to one unit of work,
     * such as a request that passes between threads. If this owner would wait for another owner
     * that is in turn waiting for a lock that this owner holds, the acquire is refused with {@link
     * RefusalCode#DEADLOCK}, as it is for threads. If the owner already holds the lock, the acquire
     * is refused with {@link RefusalCode#ALREADY_HELD}. An owner must not wait for two locks at
     * once. This option applies only to grants, because a thread is its own owner.
     *
     * @param name unique within the client for as long as the work lasts
     */
    public AcquireOptions owner(String name) {
        Objects.requireNonNull(name, "name");
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        // Negative, so that it cannot collide with the number of a thread or an unnamed grant.
        long ownerNumber = hash.getMostSignificantBits() | Long.MIN_VALUE;
        return with(copy -> copy.owner = ownerNumber);
    }

    /**
     * Caches the lock in this client for the given time after it is released. The next acquire in
     * this client succeeds at once, without contacting the cluster, and gets a greater token. As
     * soon as another client asks for the lock, it is returned to the cluster: immediately, or when
     * the current hold ends. If this client dies, others wait for its session to expire, as if it
     * had held the lock. Default: the setting of the client ({@link
     * RaftLockClient.Builder#cacheFor}).
     *
     * <p>Has no effect with {@link #maxHold}, {@link #minHold} or {@link #owner(String)}, or on
     * anything but a single mutex.
     *
     * @param time at most ten years; zero disables caching
     * @throws IllegalArgumentException if the time is negative, or more than ten years
     */
    public AcquireOptions cacheFor(Duration time) {
        return with(copy -> copy.cacheFor = Durations.requireCacheTime(time));
    }

    /**
     * Sets whether {@link DistributedLock#unlock}, {@link LockGrant#release} and {@link
     * LockGrant#close} return without waiting for the cluster. A caller that acquires one lock
     * after another then needs one round trip per lock instead of two. Default: the setting of the
     * client ({@link RaftLockClient.Builder#asyncRelease}).
     *
     * <p>This client's later acquires and queries see the lock as released, and {@link
     * RaftLockClient#close} waits for the release. Other clients see the lock as held until the
     * release has arrived. A loss that the client already knows of still causes an exception. A
     * loss that it learns of later is logged, and reported to {@link
     * SessionListener#onLostBeforeRelease} and {@link LockGrant#lost}. While 1,024 releases are
     * outstanding, further ones wait.
     *
     * <p>Has no effect on {@link LockGrant#releaseAsync}, {@link LockGrant#detach}, {@link
     * DistributedLock#runAsync} or elections.
     *
     * @param enabled false to wait for the cluster's confirmation
     */
    public AcquireOptions asyncRelease(boolean enabled) {
        return with(copy -> copy.asyncRelease = enabled);
    }

    /**
     * Lets callers in this client queue locally for a {@linkplain #cacheFor cached} lock, and pass
     * it on without contacting the cluster, with a greater token for each holder. This option is
     * for a lock that many threads in a few processes compete for. It gives up strict
     * first-come-first-served order: once another client is waiting, the lock is passed on at most
     * {@code maxTurns} more times, and only until {@code maxTime} has elapsed. Then the lock goes
     * to the first waiter in the cluster's queue. Default: the limits of the client ({@link
     * RaftLockClient.Builder#localHandOff}).
     *
     * <p>Requires {@link #cacheFor}. An acquire still waits in the cluster's queue if the lock
     * cannot be cached, if the acquire uses {@link #onProgress}, or if its thread holds another
     * lock.
     *
     * @param maxTurns the maximum number of hand-offs while another client is waiting, or zero to
     *     disable local hand-off
     * @param maxTime how long hand-offs may continue, counted from when this client learns that
     *     another client is waiting. Reaching this limit does not end the current hold
     * @throws IllegalArgumentException if a limit is negative, or if {@code maxTime} is zero and
     *     {@code maxTurns} is not
     */
    public AcquireOptions localHandOff(int maxTurns, Duration maxTime) {
        HandOffLimit limit = new HandOffLimit(maxTurns, maxTime);
        return with(copy -> copy.handOff = limit);
    }

    @Override
    public String toString() {
        List<String> settings = new ArrayList<>();
        if (values.minHoldMillis > 0) {
            settings.add("minHold " + Durations.seconds(Duration.ofMillis(values.minHoldMillis)));
        }
        if (values.maxHoldMillis > 0) {
            settings.add("maxHold " + Durations.seconds(Duration.ofMillis(values.maxHoldMillis)));
        }
        if (values.cacheFor != null) {
            settings.add("cacheFor " + Durations.seconds(values.cacheFor));
        }
        if (values.asyncRelease != null) {
            settings.add("asyncRelease " + values.asyncRelease);
        }
        if (values.handOff != null) {
            settings.add("localHandOff " + values.handOff);
        }
        if (policy != null) {
            settings.add("whenUnavailable " + policy);
        }
        if (values.failsIfUnavailable) {
            settings.add("failIfUnavailable");
        }
        if (!values.metadata.isEmpty()) {
            settings.add("metadata \"" + values.metadata + "\"");
        }
        return "AcquireOptions" + settings;
    }
}
