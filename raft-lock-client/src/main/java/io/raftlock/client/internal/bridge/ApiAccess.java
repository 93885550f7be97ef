package io.raftlock.client.internal.bridge;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.OptionValues;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Access to the non-public members of the API package. {@code RaftLockClient} installs the
 * implementation before it builds the first client.
 */
public abstract class ApiAccess {
    private static volatile @Nullable ApiAccess installed;

    public static void install(ApiAccess access) {
        installed = access;
    }

    public static ApiAccess get() {
        return Objects.requireNonNull(installed, "no client was built");
    }

    public abstract OptionValues valuesOf(AcquireOptions options);

    /** Returns the options' policy for outages, or null if the client's default applies. */
    public abstract @Nullable UnavailablePolicy policyOf(AcquireOptions options);

    /**
     * Runs a task as {@link DistributedLock#runAsync} does.
     *
     * @param maxWait the maximum time to wait, or null for no limit
     * @param context the caller's trace context, from {@link ClientTracing#captureContext}
     */
    public abstract <T extends @Nullable Object> CompletableFuture<T> runAsync(
            DistributedLock lock,
            @Nullable Duration maxWait,
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body,
            Executor context);

    /** Sends a read-only request through the client. Returns empty if the lock is free. */
    public abstract <T extends Response> Optional<T> inspect(
            RaftLockClient client, LockName name, Request request, Class<T> responseType);

    public abstract DetachedHold detachedHold(String lockName, FencingToken token, long secret);

    public abstract long secretOf(DetachedHold hold);

    public abstract LockLostException lockLost(LossReason reason, String message);

    public abstract SessionExpiredException sessionExpired(LossReason reason, String message);

    public abstract LockRefusedException refused(RefusalCode code, String message);

    public abstract ClusterUnavailableException unavailable(String message);

    public abstract OutcomeUnknownException outcomeUnknown(String message);
}
