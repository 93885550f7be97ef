package io.raftlock.client;

import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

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
    private static final AcquireOptions DEFAULTS = new AcquireOptions(new Draft());
    private static final Duration LONGEST_HOLD = Duration.ofMillis(ProtocolLimits.MAX_HOLD_MILLIS);

    private final long minHoldMillis;
    private final long maxHoldMillis;
    private final String metadata;
    private final @Nullable Consumer<? super QueuePosition> onProgress;

    /** Null for that of the client. */
    private final @Nullable UnavailablePolicy whenUnavailable;

    /** Number of a named owner, or 0. */
    private final long owner;

    private final boolean isPatient;

    /** Null for that of the client. */
    private final @Nullable Duration cacheFor;

    private final boolean replacesMinHold;

    private final boolean failsIfUnavailable;

    /** The values of options that are being made. */
    private static final class Draft {
        long minHoldMillis;
        long maxHoldMillis;
        String metadata = "";
        @Nullable Consumer<? super QueuePosition> onProgress;
        @Nullable UnavailablePolicy whenUnavailable;
        long owner;
        boolean isPatient;
        @Nullable Duration cacheFor;
        boolean replacesMinHold;
        boolean failsIfUnavailable;
    }

    private AcquireOptions(Draft draft) {
        minHoldMillis = draft.minHoldMillis;
        maxHoldMillis = draft.maxHoldMillis;
        metadata = draft.metadata;
        onProgress = draft.onProgress;
        whenUnavailable = draft.whenUnavailable;
        owner = draft.owner;
        isPatient = draft.isPatient;
        cacheFor = draft.cacheFor;
        replacesMinHold = draft.replacesMinHold;
        failsIfUnavailable = draft.failsIfUnavailable;
        if (maxHoldMillis != 0 && maxHoldMillis < minHoldMillis) {
            throw new IllegalArgumentException(
                    "maxHold must not be less than minHold, but was %d ms and %d ms"
                            .formatted(maxHoldMillis, minHoldMillis));
        }
    }

    private AcquireOptions with(Consumer<Draft> change) {
        Draft draft = new Draft();
        draft.minHoldMillis = minHoldMillis;
        draft.maxHoldMillis = maxHoldMillis;
        draft.metadata = metadata;
        draft.onProgress = onProgress;
        draft.whenUnavailable = whenUnavailable;
        draft.owner = owner;
        draft.isPatient = isPatient;
        draft.cacheFor = cacheFor;
        draft.replacesMinHold = replacesMinHold;
        draft.failsIfUnavailable = failsIfUnavailable;
        change.accept(draft);
        return new AcquireOptions(draft);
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
        return with(next -> next.maxHoldMillis = holdMillis("maxHold", longest));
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
        return with(next -> next.minHoldMillis = holdMillis("minHold", shortest));
    }

    /**
     * Returns options with which {@link RaftLockClient#takeUp} ends the {@link #minHold} that the
     * detached hold had, so that only that of these options counts. Other calls ignore this.
     */
    public AcquireOptions replacingMinHold() {
        return with(next -> next.replacesMinHold = true);
    }

    boolean replacesMinHold() {
        return replacesMinHold;
    }

    /**
     * Converts the time that a hold may last, rounded up.
     *
     * @param what names the time in the exception
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     */
    static long holdMillis(String what, Duration longest) {
        if (longest.isZero() || longest.isNegative() || longest.compareTo(LONGEST_HOLD) > 0) {
            throw new IllegalArgumentException(
                    "%s must be more than zero and at most ten years, but was %s; without it, a hold lasts as long as the session"
                            .formatted(what, Messages.seconds(longest)));
        }
        return longest.plusNanos(999_999).toMillis();
    }

    /** Checks the lifetime of a latch or of a resize, and rounds it up. */
    static long lifetimeMillis(Duration lifetime) {
        Objects.requireNonNull(lifetime, "lifetime");
        if (lifetime.isZero() || lifetime.isNegative() || lifetime.compareTo(LONGEST_HOLD) > 0) {
            throw new IllegalArgumentException(
                    "a lifetime must be more than zero and at most ten years, but was "
                            + Messages.seconds(lifetime));
        }
        return holdMillis("a lifetime", lifetime);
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
        return with(next -> next.onProgress = listener);
    }

    /**
     * Sets what the acquire does while the cluster does not serve this client. Default: the policy
     * of the client ({@link RaftLockClient.Builder#whenUnavailable}).
     *
     * @param policy for this acquire
     */
    public AcquireOptions whenUnavailable(UnavailablePolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return with(next -> next.whenUnavailable = policy);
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

    boolean failsIfUnavailable() {
        return failsIfUnavailable;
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
        return with(next -> next.cacheFor = requireCacheTime(time));
    }

    static Duration requireCacheTime(Duration time) {
        Objects.requireNonNull(time, "time");
        if (time.isNegative() || time.compareTo(LONGEST_HOLD) > 0) {
            throw new IllegalArgumentException(
                    "cacheFor must be from zero to ten years, but was " + Messages.seconds(time));
        }
        return time;
    }

    /** Whether the cluster need not know when such a hold begins and ends. */
    boolean isCacheable() {
        return minHoldMillis == 0 && maxHoldMillis == 0 && owner == 0 && !isPatient;
    }

    long cacheNanos(Duration clientTime) {
        return (cacheFor == null ? clientTime : cacheFor).toNanos();
    }

    /** For acquires of which nobody expects an end: they are neither timed nor warned of. */
    AcquireOptions patient() {
        return with(next -> next.isPatient = true);
    }

    boolean isPatient() {
        return isPatient;
    }

    /** Returns the number of the owner that was named, or 0. */
    long owner() {
        return owner;
    }

    boolean isLocal() {
        return whenUnavailable == UnavailablePolicy.LOCAL;
    }

    UnavailablePolicy unavailablePolicy(UnavailablePolicy clientPolicy) {
        return whenUnavailable == null ? clientPolicy : whenUnavailable;
    }

    /** Returns the shortest hold in milliseconds, or 0. */
    long minHoldMillis() {
        return minHoldMillis;
    }

    /** Returns the longest hold in milliseconds, or 0 for no limit. */
    long maxHoldMillis() {
        return maxHoldMillis;
    }

    String metadata() {
        return metadata;
    }

    void reportProgress(QueuePosition position, Callbacks callbacks) {
        Consumer<? super QueuePosition> listener = onProgress;
        if (listener != null) {
            callbacks.run(() -> listener.accept(position));
        }
    }

    @Override
    public String toString() {
        List<String> set = new ArrayList<>();
        if (minHoldMillis > 0) {
            set.add("minHold " + Messages.seconds(Duration.ofMillis(minHoldMillis)));
        }
        if (maxHoldMillis > 0) {
            set.add("maxHold " + Messages.seconds(Duration.ofMillis(maxHoldMillis)));
        }
        if (cacheFor != null) {
            set.add("cacheFor " + Messages.seconds(cacheFor));
        }
        if (whenUnavailable != null) {
            set.add("whenUnavailable " + whenUnavailable);
        }
        if (failsIfUnavailable) {
            set.add("failIfUnavailable");
        }
        if (!metadata.isEmpty()) {
            set.add("metadata \"" + metadata + "\"");
        }
        return "AcquireOptions" + set;
    }
}
