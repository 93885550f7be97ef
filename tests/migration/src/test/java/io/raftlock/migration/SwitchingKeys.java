package io.raftlock.migration;

import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.params.SetParams;

import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;

record SwitchingKeys(LockStage stage, UnifiedJedis redis, UnifiedJedis raftLock) {
    private static final String IF_MINE =
            "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end ";
    private static final String EXTEND = IF_MINE + "return redis.call('PEXPIRE', KEYS[1], ARGV[2])";
    private static final String RELEASE = IF_MINE + "return redis.call('DEL', KEYS[1])";

    boolean tryRun(String name, Duration lease, Runnable work) {
        Key oldKey = new Key(redis, name, UUID.randomUUID().toString(), lease);
        Key newKey = new Key(raftLock, name, oldKey.value(), lease);
        BooleanSupplier task =
                () -> {
                    work.run();
                    return true;
                };
        return switch (stage) {
            case OLD -> oldKey.whileHeld(task);
            case BOTH ->
                    newKey.whileHeld(
                            () ->
                                    oldKey.whileHeld(
                                            () -> newKey.extendQuickly() && task.getAsBoolean()));
            case NEW -> newKey.whileHeld(task);
        };
    }

    private record Key(UnifiedJedis store, String name, String value, Duration lease) {
        boolean whileHeld(BooleanSupplier task) {
            if (store.set(name, value, SetParams.setParams().nx().px(lease.toMillis())) == null) {
                return false;
            }
            try {
                return task.getAsBoolean();
            } finally {
                store.eval(RELEASE, 1, name, value);
            }
        }

        boolean extendQuickly() {
            long deadline = System.nanoTime() + lease.toNanos() / 10;
            Object extended = store.eval(EXTEND, 1, name, value, Long.toString(lease.toMillis()));
            return extended.equals(1L) && System.nanoTime() - deadline < 0;
        }
    }
}
