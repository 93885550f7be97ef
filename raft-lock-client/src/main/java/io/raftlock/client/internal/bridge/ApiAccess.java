package io.raftlock.client.internal.bridge;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.OptionValues;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The constructors and fields of public types that are not part of the API. The API's package
 * provides them before it builds the first client.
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

    /** Returns null if the options leave the policy to the client. */
    public abstract @Nullable UnavailablePolicy policyOf(AcquireOptions options);

    public abstract DetachedHold detachedHold(String lockName, FencingToken token, long secret);

    public abstract long secretOf(DetachedHold hold);

    public abstract LockLostException lockLost(LossReason reason, String message);

    public abstract SessionExpiredException sessionExpired(LossReason reason, String message);

    public abstract LockRefusedException refused(RefusalCode code, String message);

    public abstract ClusterUnavailableException unavailable(String message);

    public abstract OutcomeUnknownException outcomeUnknown(String message);
}
