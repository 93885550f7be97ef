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
 * Options of an acquire. Immutable: each method returns a changed copy.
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

    /** Null for that of the client. */
    final @Nullable UnavailablePolicy policy;

    private AcquireOptions(OptionValues values, @Nullable UnavailablePolicy policy) {
        if (values.maxHoldMillis != 0 && values.maxHoldMillis < values.minHoldMillis) {
            throw new IllegalArgumentException(
                    "maxHold must not be less than minHold, but was %d ms and %d ms"
                            .formatted(values.maxHoldMillis, values.minHoldMillis));
        }
        this.values = values;
        this.policy = policy;
    }

    private AcquireOptions with(Consumer<OptionValues> change) {
        return new AcquireOptions(values.with(change), policy);
    }

    /** Returns the default options: a hold lasts as long as its session, and has no metadata. */
    public static AcquireOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Limits how long the lock is held, counted from the grant. After that time, the grant is lost
     * with {@link LossReason#MAX_HOLD_REACHED}.
     *
     * @param longest rounded up to whole milliseconds; at most ten years
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     */
    public AcquireOptions maxHold(Duration longest) {
        Objects.requireNonNull(longest, "longest");
        return with(next -> next.maxHoldMillis = Durations.holdMillis("maxHold", longest));
    }

    /**
     * Keeps the lock taken for at least that time, counted from the grant, though it was released
     * or the program has ended. So a short job does not run again on a machine whose clock is
     * behind. Only for locks with one holder, and not for sets of locks.
     *
     * @param shortest rounded up to whole milliseconds; at most ten years, and not more than {@link
     *     #maxHold}
     * @throws IllegalArgumentException if the time is zero, negative, more than ten years, or more
     *     than {@code maxHold}
     */
    public AcquireOptions minHold(Duration shortest) {
        Objects.requireNonNull(shortest, "shortest");
        return with(next -> next.minHoldMillis = Durations.holdMillis("minHold", shortest));
    }

    /**
     * Returns options with which {@link RaftLockClient#takeUp} ends the {@link #minHold} that the
     * detached hold had, so that only that of these options counts. Other calls ignore this.
     */
    public AcquireOptions replacingMinHold() {
        return with(next -> next.replacesMinHold = true);
    }

    /**
     * Attaches a text that is shown to anyone who asks for the holder of the lock ({@link
     * RaftLockClient#describe}).
     *
     * @param text at most 1024 bytes of UTF-8
     * @throws IllegalArgumentException if the text is longer
     */
    public AcquireOptions metadata(String text) {
        Objects.requireNonNull(text, "text");
        String checked = Arguments.requireShort(text, "metadata");
        return with(next -> next.metadata = checked);
    }

    /**
     * Reports the place in the queue if the acquire has to wait: once, when it is queued, and not
     * as the queue moves on. The listener runs on the client's callback executor; what it throws is
     * logged and has no other effect.
     *
     * @param listener receives the initial place
     */
    public AcquireOptions onProgress(Consumer<? super QueuePosition> listener) {
        IntConsumer report =
                listener == null ? null : place -> listener.accept(new QueuePosition(place));
        return with(next -> next.onProgress = report);
    }

    /**
     * Sets what the acquire does while the cluster does not serve this client. Default: the policy
     * of the client ({@link RaftLockClient.Builder#whenUnavailable}).
     *
     * @param policy for this acquire
     */
    public AcquireOptions whenUnavailable(UnavailablePolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return new AcquireOptions(values, policy);
    }

    /**
     * Makes an acquire with a time limit tell a taken lock from an outage. It ends without the lock
     * only if the cluster has said that the lock is taken, and a leader still serves the client
     * when the time is up. Otherwise it fails with {@link ClusterUnavailableException}, as it may
     * if the time is too short to connect.
     */
    public AcquireOptions failIfUnavailable() {
        return with(next -> next.failsIfUnavailable = true);
    }

    /**
     * Names who acquires, where several grants belong to one piece of work, such as a request that
     * threads hand to each other. If it waits for somebody who waits for one of its other locks,
     * the acquire is refused with {@link RefusalCode#DEADLOCK}, as for threads; and if it has the
     * lock already, with {@link RefusalCode#ALREADY_HELD}. An owner must not wait for two locks at
     * once. Threads are owners by themselves: only for grants.
     *
     * @param name unique within the client for as long as the work lasts
     */
    public AcquireOptions owner(String name) {
        Objects.requireNonNull(name, "name");
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        // Below zero, where no thread or unnamed grant is.
        long number = hash.getMostSignificantBits() | Long.MIN_VALUE;
        return with(next -> next.owner = number);
    }

    /**
     * Lets the lock stay with this client for that time after its release. Whoever takes it next in
     * this client has it at once, without a message, and with a greater token. As soon as anybody
     * else asks for it, it is given back: at once, or when the present hold ends. If this client
     * dies, others wait for the end of its session, as if it had held the lock. Default: the time
     * of the client ({@link RaftLockClient.Builder#cacheFor}).
     *
     * <p>Has no effect with {@link #maxHold}, {@link #minHold} or {@link #owner(String)}, or on
     * anything but single locks that have one holder.
     *
     * @param time at most ten years; zero to give the lock back with its release
     * @throws IllegalArgumentException if the time is negative, or more than ten years
     */
    public AcquireOptions cacheFor(Duration time) {
        return with(next -> next.cacheFor = Durations.requireCacheTime(time));
    }

    /**
     * Sets whether {@link DistributedLock#unlock}, {@link LockGrant#release} and {@link
     * LockGrant#close} return without waiting for the cluster. A caller that takes one lock after
     * another then needs one round trip for each instead of two. Default: the setting of the client
     * ({@link RaftLockClient.Builder#asyncRelease}).
     *
     * <p>This client's later acquires and queries see the lock as released, and {@link
     * RaftLockClient#close} waits for the release. Other clients find the lock taken until the
     * release has arrived. A loss that the client knows of is still thrown. One that it learns of
     * later is logged, and reported to {@link SessionListener#onLostBeforeRelease} and {@link
     * LockGrant#lost}. While 1,024 releases are outstanding, further ones wait.
     *
     * <p>Has no effect on {@link LockGrant#releaseAsync}, {@link LockGrant#detach}, {@link
     * DistributedLock#runAsync} or elections.
     *
     * @param enabled false to wait for the cluster's confirmation
     */
    public AcquireOptions asyncRelease(boolean enabled) {
        return with(next -> next.asyncRelease = enabled);
    }

    /**
     * Lets callers in this client queue locally for a {@linkplain #cacheFor cached} lock, and pass
     * it on without a message, each with a greater token. This is for a lock that many threads of a
     * few processes want. It gives up strict first-come-first-served order: once another client
     * waits, the lock is passed on at most {@code maxTurns} more times, and not after {@code
     * maxTime}. Then it goes to the head of the cluster's queue. Default: the limits of the client
     * ({@link RaftLockClient.Builder#localHandOff}).
     *
     * <p>Needs {@link #cacheFor}. Has no effect where that has none, with {@link #onProgress}, or
     * for a thread that holds another lock: such acquires wait in the cluster's queue.
     *
     * @param maxTurns zero to turn local hand-off off
     * @param maxTime counted from when this client learns that another one waits. It does not end
     *     the hold that is under way
     * @throws IllegalArgumentException if a limit is negative, or only the time is zero
     */
    public AcquireOptions localHandOff(int maxTurns, Duration maxTime) {
        HandOffLimit limit = new HandOffLimit(maxTurns, maxTime);
        return with(next -> next.handOff = limit);
    }

    @Override
    public String toString() {
        List<String> set = new ArrayList<>();
        if (values.minHoldMillis > 0) {
            set.add("minHold " + Durations.seconds(Duration.ofMillis(values.minHoldMillis)));
        }
        if (values.maxHoldMillis > 0) {
            set.add("maxHold " + Durations.seconds(Duration.ofMillis(values.maxHoldMillis)));
        }
        if (values.cacheFor != null) {
            set.add("cacheFor " + Durations.seconds(values.cacheFor));
        }
        if (values.asyncRelease != null) {
            set.add("asyncRelease " + values.asyncRelease);
        }
        if (values.handOff != null) {
            set.add("localHandOff " + values.handOff);
        }
        if (policy != null) {
            set.add("whenUnavailable " + policy);
        }
        if (values.failsIfUnavailable) {
            set.add("failIfUnavailable");
        }
        if (!values.metadata.isEmpty()) {
            set.add("metadata \"" + values.metadata + "\"");
        }
        return "AcquireOptions" + set;
    }
}
