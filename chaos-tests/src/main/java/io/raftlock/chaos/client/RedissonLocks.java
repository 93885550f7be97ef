package io.raftlock.chaos.client;

import io.netty.resolver.DefaultAddressResolverGroup;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.net.Network;
import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.redisson.config.SentinelServersConfig;
import org.redisson.config.SslVerificationMode;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Locks with Redisson in Sentinel mode, with its default timeouts and retries, on the names of
 * {@link FencedMutex}. The id of the acquiring call serves as the thread id, so the checks treat
 * these locks like the keys of {@link RedisKeys}.
 */
final class RedissonLocks implements Workload {
    /** Redisson's own re-entry would acquire a lost lock anew, under the id of the earlier call. */
    private static final String REENTER =
            "if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end"
                    + " redis.call('hincrby', KEYS[1], ARGV[1], 1)"
                    + " return redis.call('pexpire', KEYS[1], ARGV[2])";

    private static final int LONGEST_WAIT_MILLIS = 200;
    private static final int CALL_SECONDS = 20;
    private static final int TRUSTED_PERCENT = 98;

    private final Actor actor;
    private final Nodes nodes;
    private final RedisCalls redis;
    private @Nullable RedissonClient client;
    private boolean hasProbed;

    RedissonLocks(Actor actor, Nodes nodes) {
        this.actor = actor;
        this.nodes = nodes;
        redis = new RedisCalls(actor, nodes);
    }

    private Config config() {
        Config config = new Config().setThreads(1).setNettyThreads(1);
        // Only the JDK's resolver knows the host names of the run.
        config.setAddressResolverGroupFactory(
                (udp, tcp, dns) -> DefaultAddressResolverGroup.INSTANCE);
        SentinelServersConfig servers =
                config.useSentinelServers()
                        .setMasterName("raft-lock")
                        .setMasterConnectionMinimumIdleSize(2)
                        .setSlaveConnectionMinimumIdleSize(1)
                        .setSslTrustManagerFactory(nodes.security().trust());
        // Redisson sometimes connects by IP address, which the certificates do not have.
        servers.setSslVerificationMode(SslVerificationMode.CA_ONLY);
        String scheme = nodes.security().trust() == null ? "redis://" : "rediss://";
        nodes.hosts()
                .forEach(
                        host ->
                                servers.addSentinelAddress(
                                        scheme + host + ":" + Network.REDIS_PORT));
        Login login = nodes.security().login();
        if (login != null) {
            servers.setUsername(login.user()).setPassword(login.secret());
        }
        return config;
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        try {
            if (client == null) {
                client = Redisson.create(config());
            }
            if (!hasProbed) {
                // Redisson may resend its first script, with which it probes for replicas.
                await(client.getLock("unused").forceUnlockAsync());
                hasProbed = true;
            }
        } catch (RedisException | CompletionException unavailable) {
            System.err.println("Redisson cannot connect yet: " + unavailable);
            actor.gate().rest(actor.randomNanos(LONGEST_WAIT_MILLIS));
            return;
        }
        lockAndUnlock(client.getLock(actor.randomLock()), client.getId());
    }

    private void lockAndUnlock(RLock lock, String clientId) {
        long ttlMillis = actor.spec().ttlMillis();
        long leaseEndNanos =
                System.nanoTime()
                        + TimeUnit.MILLISECONDS.toNanos(ttlMillis) * TRUSTED_PERCENT / 100;
        long call = actor.calls().invoked(actor.number(), Action.SET_KEY, lock.getName(), 0);
        try {
            long waitMillis = actor.random().nextInt(LONGEST_WAIT_MILLIS);
            if (!await(lock.tryLockAsync(waitMillis, ttlMillis, TimeUnit.MILLISECONDS, call))) {
                actor.calls().returned(call, Result.FAIL, 0, Returned.DECLINED);
                return;
            }
        } catch (CompletionException unknown) {
            reportUnknown(call, unknown);
            return;
        }
        long grantedNanos = actor.calls().returned(call, Result.OK, 0, "");
        List<String> reenter =
                List.of(
                        "EVAL",
                        REENTER,
                        "1",
                        lock.getName(),
                        clientId + ":" + call,
                        Long.toString(ttlMillis));
        Result reentry =
                actor.random().nextBoolean()
                        ? redis.call(Action.EXTEND_KEY, lock.getName(), call, id -> reenter)
                                .result()
                        : Result.FAIL;
        actor.gate().rest(actor.randomNanos(actor.spec().holdMillis()));
        long nowNanos = actor.calls().nowNanos();
        boolean isLost = leaseEndNanos - System.nanoTime() <= 0;
        actor.calls().believed(isLost ? grantedNanos : nowNanos, call, true, isLost);
        // A lock whose count is unknown is left to expire.
        if (reentry != Result.INFO) {
            unlock(lock, call, reentry == Result.OK ? 2 : 1);
        }
    }

    /**
     * Reports all unlocks as one deletion, which the log contradicts if any of them counted twice.
     */
    private void unlock(RLock lock, long owner, int times) {
        long call = actor.calls().invoked(actor.number(), Action.DELETE_KEY, lock.getName(), owner);
        try {
            for (int i = 0; i < times; i++) {
                await(lock.unlockAsync(owner));
            }
            actor.calls().returned(call, Result.OK, 0, "");
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof IllegalMonitorStateException) {
                actor.calls().returned(call, Result.FAIL, 0, Returned.DECLINED);
            } else {
                reportUnknown(call, failure);
            }
        }
    }

    private void reportUnknown(long call, CompletionException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        actor.calls().returned(call, Result.INFO, 0, cause.getClass().getSimpleName());
    }

    private static <T> T await(RFuture<T> future) {
        return future.toCompletableFuture().copy().orTimeout(CALL_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void releaseAll() {
        redis.disconnect();
    }

    /**
     * Stops Redisson's threads, for tests. A client process exits without this call: Redisson stops
     * its timer before its connections, and logs an error if a handshake completes in between.
     */
    void shutDown() {
        if (client != null) {
            client.shutdown();
        }
    }
}
