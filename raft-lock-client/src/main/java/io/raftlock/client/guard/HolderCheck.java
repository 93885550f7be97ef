package io.raftlock.client.guard;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

/**
 * Asks the cluster whether a token belongs to a holder that nobody has replaced. This is stricter
 * than {@link RaftLockClient#validate}, which calls every token of a cached hold current, even one
 * whose use has ended.
 */
record HolderCheck(RaftLockClient client, LockName name, FencingToken token) {
    /** The metadata by which the cluster tells a Redis key from other holds without a session. */
    private static final String REDIS_KEY = "Redis key";

    /**
     * Returns only if the token was a holder's at some moment during the call.
     *
     * @throws StaleTokenException if the lock has a later holder
     * @throws UnverifiedTokenException if the cluster does not know, or does not say
     */
    void require() {
        Response.LockHeld oldest = ask(new Request.Describe(name), Response.LockHeld.class);
        if (token.value() < oldest.token()) {
            throw StaleTokenException.replaced(name.value(), token, oldest.token());
        }
        if (oldest.isInDoubt()) {
            throw unverified(
                    "the cluster is not sure of its holder after an interrupted hand-over",
                    "send the request again when the previous holder has reconnected or its session has expired");
        }
        if (oldest.isCached()) {
            throw unverified(
                    "the lock is cached, and only its client knows which token is in use",
                    "acquire it without cacheFor and localHandOff, once its client has given it back");
        }
        // A detached hold has the first of its tokens, and no longer shows whether it was cached.
        if (oldest.session().value() == 0 && !oldest.metadata().equals(REDIS_KEY)) {
            throw unverified(
                    "its holder has released or detached it",
                    "take it up or acquire it again, and hold it until the request is answered");
        }
        if (token.value() > oldest.token()) {
            requireAmongLaterHolders();
        }
    }

    /** Only a mutex can be cached or detached, and it has no further holders. */
    private void requireAmongLaterHolders() {
        Response.LockDetails lock = ask(new Request.DescribeLock(name), Response.LockDetails.class);
        if (lock.lockKind() != LockMode.Kind.MUTEX && lock.isCurrent(token.value())) {
            return;
        }
        long highest = lock.holders().stream().mapToLong(LockParty::token).max().orElse(0);
        if (token.value() < highest) {
            throw StaleTokenException.replaced(name.value(), token, highest);
        }
        throw lock.holders().size() < lock.holderCount()
                ? unverified(
                        "the lock has more holders than the cluster can list",
                        "send the request again when earlier holders have released it")
                : unverified(
                        "none of its holders has that token",
                        "send the token of a current hold of this lock, from this cluster");
    }

    private <T extends Response> T ask(Request request, Class<T> responseType) {
        try {
            return ApiAccess.get()
                    .inspect(client, name, request, responseType)
                    .orElseThrow(
                            () ->
                                    unverified(
                                            "nobody holds the lock",
                                            "acquire it again, and hold it until the request is answered"));
        } catch (ClusterUnavailableException unavailable) {
            throw unverified(
                    "the cluster did not answer",
                    "send the request again when the cluster is available",
                    unavailable);
        } catch (LockRefusedException refused) {
            throw unverified(
                    "the cluster refused the query (%s)".formatted(refused.getMessage()),
                    "give the guard's client valid credentials, and the right to inspect the lock",
                    refused);
        }
    }

    private UnverifiedTokenException unverified(String reason, String remedy) {
        return unverified(reason, remedy, null);
    }

    private UnverifiedTokenException unverified(
            String reason, String remedy, @Nullable Throwable cause) {
        return new UnverifiedTokenException(name.value(), token, reason, remedy, cause);
    }
}
