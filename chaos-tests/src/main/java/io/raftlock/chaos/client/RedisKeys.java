package io.raftlock.chaos.client;

import io.raftlock.chaos.client.RedisCalls.Answer;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Locks over the Redis port as lock libraries do, on the names of {@link FencedMutex}. A key's
 * value is the id of the call that sets it. Each key is extended and deleted at most once, so that
 * the checks can tell which call a change in the log belongs to.
 */
final class RedisKeys implements Workload {

    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1])"
                    + " else return 0 end";
    private static final String EXTEND =
            "if redis.call('get', KEYS[1]) == ARGV[1] then"
                    + " return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
    private static final String ADD_TIME =
            "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end"
                    + " local left = redis.call('pttl', KEYS[1])"
                    + " return redis.call('pexpire', KEYS[1], left + ARGV[2])";

    private static final int LONGEST_WAIT_MILLIS = 200;

    /** A key that is left to expire blocks a hot lock, so its expiry is short. */
    private static final int SHORT_TTL_MILLIS = 100;

    private static final int EXPIRES_ONE_IN = 12;
    private static final int MOVES_ONE_IN = 100;
    private static final int POLLS_ONE_IN = 4;
    private static final int MAX_POLLS = 5;
    private static final int LONGEST_PAUSE_MILLIS = 5;

    /** The part of an expiry that a holder relies on, since clocks differ. */
    private static final int TRUSTED_PERCENT = 98;

    private final Actor actor;
    private final RedisCalls redis;

    RedisKeys(Actor actor, Nodes nodes) {
        this.actor = actor;
        redis = new RedisCalls(actor, nodes);
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        if (oneIn(MOVES_ONE_IN)) {
            redis.disconnect();
        }
        if (!redis.connect()) {
            return;
        }
        String name = actor.randomLock();
        if (oneIn(5)) {
            get(name);
            return;
        }
        boolean expires = oneIn(EXPIRES_ONE_IN);
        long ttlMillis = expires ? SHORT_TTL_MILLIS : actor.spec().ttlMillis();
        long sentNanos = System.nanoTime();
        String ttl = Long.toString(ttlMillis);
        Answer set = oneIn(3) ? acquire(name, ttl) : set(name, ttl);
        int polls = oneIn(POLLS_ONE_IN) ? MAX_POLLS : 0;
        while (polls-- > 0 && set.result() == Result.FAIL && !actor.gate().isStopped()) {
            pause();
            sentNanos = System.nanoTime();
            set = set(name, ttl);
        }
        Key key = new Key(name, set, ttlMillis, sentNanos);
        if (set.isOk()) {
            use(key, expires);
        } else if (set.result() == Result.INFO) {
            key.delete();
        }
    }

    @Override
    public void releaseAll() {
        redis.disconnect();
    }

    private boolean oneIn(int count) {
        return actor.random().nextInt(count) == 0;
    }

    private void pause() {
        actor.gate().rest(actor.randomNanos(LONGEST_PAUSE_MILLIS));
    }

    private Answer get(String name) {
        return redis.call(Action.GET_KEY, name, 0, call -> List.of("GET", name));
    }

    private Answer acquire(String name, String ttl) {
        String wait = Integer.toString(actor.random().nextInt(LONGEST_WAIT_MILLIS));
        return redis.call(
                Action.ACQUIRE_KEY,
                name,
                0,
                call -> List.of("RAFTLOCK.ACQUIRE", name, Long.toString(call), ttl, wait));
    }

    private Answer set(String name, String ttl) {
        return redis.call(
                Action.SET_KEY,
                name,
                0,
                call -> List.of("SET", name, Long.toString(call), "NX", "PX", ttl));
    }

    private void use(Key key, boolean expires) {
        key.look();
        if (oneIn(3)) {
            key.getToken();
        }
        if (oneIn(3)) {
            key.extend();
        }
        if (expires) {
            key.outlive();
        } else {
            actor.gate().rest(actor.randomNanos(actor.spec().holdMillis()));
        }
        key.stopBelieving();
        // A late release must not hit the next holder.
        if (!expires || oneIn(2)) {
            key.delete();
        }
    }

    /** A key that the actor has set, or may have set. */
    private final class Key {
        private static final long LOOK_NANOS = 2_000_000;

        private final String name;
        private final long value;
        private final long ttlMillis;

        /** On the clock of this process, which a fault may change. */
        private long leaseEndNanos;

        /** On the clock of the history. */
        private long heldAtNanos;

        Key(String name, Answer set, long ttlMillis, long sentNanos) {
            this.name = name;
            this.ttlMillis = ttlMillis;
            value = set.call();
            heldAtNanos = set.atNanos();
            leaseEndNanos = sentNanos + leaseNanos();
        }

        private long leaseNanos() {
            return TimeUnit.MILLISECONDS.toNanos(ttlMillis) * TRUSTED_PERCENT / 100;
        }

        /** Checks the lease. Reads the time first, so that a pause does not extend the belief. */
        boolean look() {
            long nowNanos = actor.calls().nowNanos();
            boolean isHeld = leaseEndNanos - System.nanoTime() > 0;
            heldAtNanos = isHeld ? nowNanos : heldAtNanos;
            return isHeld;
        }

        void stopBelieving() {
            boolean isLost = !look();
            actor.calls().believed(heldAtNanos, value, true, isLost);
        }

        /** Relies on the key until its lease ends, and then stays until around its expiry. */
        void outlive() {
            while (look() && !actor.gate().isStopped()) {
                actor.gate().rest(LOOK_NANOS);
            }
            actor.gate().rest(actor.randomNanos(ttlMillis / 2));
        }

        void getToken() {
            call(Action.GET_TOKEN, "RAFTLOCK.TOKEN", name, text());
        }

        void extend() {
            String ttl = Long.toString(ttlMillis);
            int way = actor.random().nextInt(3);
            long fromNanos = way == 0 ? leaseEndNanos : System.nanoTime();
            Answer extended =
                    switch (way) {
                        case 0 -> call(Action.EXTEND_KEY, "EVAL", ADD_TIME, "1", name, text(), ttl);
                        case 1 -> call(Action.EXTEND_KEY, "EVAL", EXTEND, "1", name, text(), ttl);
                        default ->
                                call(
                                        Action.EXTEND_KEY,
                                        "SET",
                                        name,
                                        text(),
                                        "IFEQ",
                                        text(),
                                        "PX",
                                        ttl);
                    };
            if (extended.isOk()) {
                leaseEndNanos = fromNanos + leaseNanos();
            }
        }

        void delete() {
            if (oneIn(4) && deleteIfUnchanged()) {
                return;
            }
            if (oneIn(2)) {
                call(Action.DELETE_KEY, "EVAL", RELEASE, "1", name, text());
            } else {
                call(Action.DELETE_KEY, "DELEX", name, "IFEQ", text());
            }
        }

        /** Releases without a script. Returns false if it could not get as far as a decision. */
        private boolean deleteIfUnchanged() {
            if (!redis.prepare("WATCH", name)) {
                return false;
            }
            Answer read = get(name);
            if (!read.isOk() || read.number() != value) {
                return redis.prepare("UNWATCH") && read.isOk();
            }
            // The key may pass to the next holder here, whom only the WATCH protects.
            pause();
            if (!redis.prepare("MULTI") || !redis.prepare("DEL", name)) {
                return false;
            }
            redis.exec(Action.DELETE_KEY, name, value);
            return true;
        }

        private String text() {
            return Long.toString(value);
        }

        private Answer call(Action action, String... words) {
            return redis.call(action, name, value, call -> List.of(words));
        }
    }
}
