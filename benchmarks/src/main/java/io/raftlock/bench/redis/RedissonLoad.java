package io.raftlock.bench.redis;

import io.raftlock.client.RaftLockClient;
import io.raftlock.redisson.LockStage;
import io.raftlock.redisson.RedissonLocks;

import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One Redisson client under load, in a process of its own. It runs on any version of Redisson, and
 * on the Netty that comes with it. It connects, starts the load at the first line of its input, and
 * releases its locks and prints its findings at the second. It ends when its input ends.
 */
public final class RedissonLoad {
    /** If this system property has endpoints, the locks go there through the wrapper. */
    static final String WRAP_PROPERTY = "raftlock.bench.wrap";

    static final String MASTER_NAME = "raft-lock";
    static final String CONNECTED = "connected";
    static final String LOADED = "loaded";
    static final String FINDING = "finding ";
    static final String DONE = "done ";

    /** The watchdog renews at 20 s, so a lock with less than this left is no longer renewed. */
    static final Duration LEAST_TTL = Duration.ofSeconds(15);

    private static final int WATCHDOG_LOCKS = 20;
    private static final int CALLERS = 6;

    /** Spreads the renewals over their period of 10 s, so that some fall into any fault. */
    private static final long STAGGER_MILLIS = 500;

    private static final long HOLD_MILLIS = 10;
    private static final long MAX_REST_MILLIS = 200;
    private static final Duration CALL_BOUND = Duration.ofSeconds(30);

    private final LockLedger ledger = new LockLedger();
    private final CountDownLatch held = new CountDownLatch(WATCHDOG_LOCKS);
    private final CountDownLatch ending = new CountDownLatch(1);
    private final AtomicLong cycles = new AtomicLong();
    private final List<Thread> holders = new ArrayList<>();
    private final List<Thread> others = new ArrayList<>();
    private final RedissonClient redisson;
    private final String prefix;

    private interface Task {
        void run() throws InterruptedException;
    }

    private RedissonLoad(RedissonClient redisson, String prefix) {
        this.redisson = redisson;
        this.prefix = prefix;
    }

    /** Takes a prefix for the names of the locks, and the addresses of the Sentinels. */
    public static void main(String[] arguments) {
        Semaphore orders = new Semaphore(0);
        start("parent", () -> readOrders(orders));
        try {
            Config config = new Config();
            config.useSentinelServers()
                    .setMasterName(MASTER_NAME)
                    .addSentinelAddress(Arrays.copyOfRange(arguments, 1, arguments.length));
            RedissonClient redisson = Redisson.create(config);
            String endpoints = System.getProperty(WRAP_PROPERTY, "");
            if (!endpoints.isEmpty()) {
                redisson =
                        RedissonLocks.wrap(
                                redisson,
                                RaftLockClient.builder().endpoints(endpoints),
                                LockStage.NEW);
            }
            RedissonLoad load = new RedissonLoad(redisson, arguments[0]);
            System.out.println(CONNECTED);
            orders.acquire();
            load.begin();
            System.out.println(LOADED);
            orders.acquire();
            load.end();
        } catch (InterruptedException | RuntimeException failure) {
            log(failure);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void readOrders(Semaphore orders) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            while (in.readLine() != null) {
                orders.release();
            }
        } catch (IOException failure) {
            log(failure);
        }
        Runtime.getRuntime().halt(1);
    }

    private void begin() throws InterruptedException {
        for (int i = 0; i < CALLERS; i++) {
            RLock lock = redisson.getLock(prefix + "pair-" + i / 2);
            others.add(start("caller-" + i, () -> loop(lock)));
        }
        for (int i = 0; i < WATCHDOG_LOCKS; i++) {
            Thread.sleep(i == 0 ? 0 : STAGGER_MILLIS);
            RLock lock = redisson.getLock(prefix + "watchdog-" + i);
            CountDownLatch taken = new CountDownLatch(1);
            holders.add(start("holder-" + i, () -> hold(lock, taken)));
            others.add(start("waiter-" + i, () -> waitBehind(lock, taken)));
        }
        if (!held.await(CALL_BOUND.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the watchdog locks were not granted before the fault");
        }
        // Lets the last waiters subscribe and fall asleep.
        Thread.sleep(4 * STAGGER_MILLIS);
    }

    private void end() throws InterruptedException {
        ending.countDown();
        join(holders, CALL_BOUND);
        join(others, LockLedger.WAKE_UP_BOUND);
        for (Thread holder : holders) {
            if (holder.isAlive()) {
                ledger.callerThrew("release", new IllegalStateException("it did not return"));
            }
        }
        ledger.findings().forEach(finding -> System.out.println(FINDING + finding.line()));
        System.out.println(DONE + cycles.get());
    }

    private void hold(RLock lock, CountDownLatch taken) throws InterruptedException {
        String name = lock.getName();
        long askedNanos = System.nanoTime();
        lock.lock();
        ledger.acquired(name, self(), askedNanos);
        taken.countDown();
        held.countDown();
        ending.await();
        attempt(
                "remainTimeToLive",
                () -> {
                    long ttlMillis = lock.remainTimeToLive();
                    if (ttlMillis < LEAST_TTL.toMillis()) {
                        ledger.lost(name, ttlMillis < 0 ? "gone" : "no longer renewed");
                    }
                });
        ledger.releasing(name, self());
        attempt(
                "release",
                () -> {
                    try {
                        lock.unlock();
                    } catch (IllegalMonitorStateException notHeld) {
                        ledger.lost(name, "gone");
                    }
                    ledger.released(name, System.nanoTime());
                });
    }

    /** Keeps the lock if it gets it. */
    private void waitBehind(RLock lock, CountDownLatch taken) throws InterruptedException {
        taken.await();
        try {
            lock.lock();
        } catch (RuntimeException failure) {
            log(failure);
            ledger.waiterThrew(lock.getName(), failure);
            return;
        }
        long nowNanos = System.nanoTime();
        ledger.acquired(lock.getName(), self(), nowNanos);
        ledger.waiterWoke(lock.getName(), nowNanos);
    }

    private void loop(RLock lock) throws InterruptedException {
        do {
            if (attempt("lock", lock::lock)) {
                ledger.acquired(lock.getName(), self(), System.nanoTime());
                Thread.sleep(HOLD_MILLIS);
                ledger.releasing(lock.getName(), self());
                if (attempt("unlock", lock::unlock)) {
                    cycles.incrementAndGet();
                    clearSurplus(lock);
                }
            }
        } while (!rest());
    }

    /**
     * Releases what the caller still holds, which would block its partner for the rest of the run.
     * These calls belong to the measurement, so their exceptions are not counted. It follows only a
     * cycle that succeeded, so that a fault meets the caller in a call that counts.
     */
    private void clearSurplus(RLock lock) {
        try {
            for (int holds = lock.getHoldCount(); holds > 0; holds--) {
                ledger.surplusHold(self());
                lock.unlock();
            }
        } catch (RuntimeException failure) {
            log(failure);
        }
    }

    /** Returns whether the run is ending. */
    private boolean rest() throws InterruptedException {
        long millis = ThreadLocalRandom.current().nextLong(MAX_REST_MILLIS);
        return ending.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Returns false if the call threw. */
    private boolean attempt(String name, Runnable call) {
        try {
            call.run();
            return true;
        } catch (RuntimeException failure) {
            log(failure);
            ledger.callerThrew(name, failure);
            return false;
        }
    }

    private static void log(Exception failure) {
        synchronized (RedissonLoad.class) {
            System.err.print(LocalTime.now(ZoneId.systemDefault()) + " [" + self() + "] ");
            failure.printStackTrace(System.err);
        }
    }

    private static String self() {
        return Thread.currentThread().getName();
    }

    private static Thread start(String name, Task task) {
        Runnable logged =
                () -> {
                    try {
                        task.run();
                    } catch (InterruptedException failure) {
                        log(failure);
                    }
                };
        Thread thread = new Thread(logged, name);
        thread.start();
        return thread;
    }

    private static void join(List<Thread> threads, Duration bound) throws InterruptedException {
        long deadline = System.nanoTime() + bound.toNanos();
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
    }
}
