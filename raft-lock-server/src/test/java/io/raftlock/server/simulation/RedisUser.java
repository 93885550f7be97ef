package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.LockName;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A caller of the Redis port that takes keys one after the other, changes nodes, and hangs up. */
final class RedisUser extends GatewayUser {
    private final long ttlMillis;
    private final Map<LockName, Long> lastTokens = new HashMap<>();

    RedisUser(SimGateways gateways, GatewayUser.Habits habits, long ttlMillis) {
        super(gateways, habits);
        this.ttlMillis = ttlMillis;
    }

    @Override
    void next() {
        acquire(habits.locks().get(), 0, world.nextCall());
    }

    private void acquire(List<LockName> names, int held, String value) {
        if (held == names.size()) {
            habits.worked().run();
            soon(() -> release(names, value));
            return;
        }
        LockName name = names.get(held);
        long waitMillis =
                world.isPunctual() ? PATIENT_MILLIS : world.chance.oneOf(List.of(0, 50, 2_000));
        gateways.<Long>call(
                habits.timeoutMillis().getAsLong(),
                (gateway, hungUp) ->
                        gateway.redis.acquire(name, value, ttlMillis, waitMillis, hungUp),
                reply -> {
                    long token = reply.orElse(0L);
                    if (token != 0) {
                        require(
                                token > lastTokens.getOrDefault(name, 0L),
                                "the token of %s goes back to %d",
                                name,
                                token);
                        lastTokens.put(name, token);
                        world.count(Feature.REDIS_KEY);
                        acquire(names, held + 1, value);
                        return;
                    }
                    if (reply.isEmpty()) {
                        world.count(Feature.REDIS_HANG_UP);
                    }
                    soon(() -> release(names, value));
                });
    }

    private void release(List<LockName> names, String value) {
        if (names.isEmpty()) {
            soon(this::next);
            return;
        }
        gateways.<Long>call(
                PATIENT_MILLIS,
                (gateway, hungUp) -> gateway.redis.release(names.get(0), value),
                reply -> release(names.subList(1, names.size()), value));
    }
}
