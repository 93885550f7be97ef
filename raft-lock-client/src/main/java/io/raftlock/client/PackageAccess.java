package io.raftlock.client;

import io.raftlock.client.internal.base.OptionValues;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Gives the internal packages access to this package's non-public members. */
final class PackageAccess extends ApiAccess {
    @Override
    public OptionValues valuesOf(AcquireOptions options) {
        return options.values;
    }

    @Override
    public @Nullable UnavailablePolicy policyOf(AcquireOptions options) {
        return options.policy;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            DistributedLock lock,
            @Nullable Duration maxWait,
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body,
            Executor traceContext) {
        AsyncTask<T> task = new AsyncTask<>(body, traceContext);
        return maxWait == null
                ? task.runAfter(lock.acquireAsync(options))
                : task.runWithin(lock, maxWait, options);
    }

    @Override
    public <T extends Response> Optional<T> inspect(
            RaftLockClient client, LockName name, Request request, Class<T> responseType) {
        return client.queries().inspect(name, request, responseType);
    }

    @Override
    public DetachedHold detachedHold(String lockName, FencingToken token, long secret) {
        return new DetachedHold(lockName, token, secret);
    }

    @Override
    public long secretOf(DetachedHold hold) {
        return hold.secret();
    }

    @Override
    public LockLostException lockLost(LossReason reason, String message) {
        return new LockLostException(reason, message);
    }

    @Override
    public SessionExpiredException sessionExpired(LossReason reason, String message) {
        return new SessionExpiredException(reason, message);
    }

    @Override
    public LockRefusedException refused(RefusalCode code, String message) {
        return new LockRefusedException(code, message);
    }

    @Override
    public ClusterUnavailableException unavailable(String message) {
        return new ClusterUnavailableException(message);
    }

    @Override
    public OutcomeUnknownException outcomeUnknown(String message) {
        return new OutcomeUnknownException(message);
    }
}
