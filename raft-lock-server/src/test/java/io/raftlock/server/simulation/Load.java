package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Candidate;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.protocol.LockName;
import io.raftlock.server.simulation.LoadRun.Application;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Loads that never stop, each with the progress that must be made meanwhile. */
enum Load {
    /** Threads take locks one by one in a fixed order, and another client takes them as a set. */
    NESTED_LOCKS(12_000) {
        @Override
        void start(LoadRun run) {
            List<String> names =
                    new ArrayList<>(names(run).subList(0, (int) run.chance.between(2, 4)));
            Collections.shuffle(names, new Random(run.chance.number()));
            Runnable worked = run.expectEvery(500, "nobody works");
            Application workers = run.application();
            for (long threads = run.chance.between(2, 3); threads > 0; threads--) {
                List<DistributedLock> locks =
                        names.stream()
                                .filter(
                                        name ->
                                                name.equals(names.get(names.size() - 1))
                                                        || run.chance.percent(75))
                                .map(workers.client::lock)
                                .toList();
                long style = run.chance.between(0, 2);
                boolean releasesInOrder = run.chance.percent(70);
                workers.repeat(
                        () -> {
                            List<Runnable> releases = new ArrayList<>();
                            locks.forEach(
                                    lock ->
                                            releases.add(
                                                    releasesInOrder ? releases.size() : 0,
                                                    acquire(lock, style)));
                            worked.run();
                            run.sleep(200);
                            releases.forEach(Runnable::run);
                        });
            }
            takeAsSet(run, names, 10_000);
        }
    },

    /** The same with a crowd of asynchronous chains. */
    NESTED_CHAINS(6_100) {
        @Override
        void start(LoadRun run) {
            List<String> names = new ArrayList<>(names(run).subList(0, 5));
            Collections.shuffle(names, new Random(run.chance.number()));
            Runnable worked = run.expectEvery(400, "nobody works");
            Application workers = run.application();
            for (int chains = 0; chains < 10; chains++) {
                List<DistributedLock> locks =
                        names.stream()
                                .filter(name -> name.equals(names.get(4)) || run.chance.percent(50))
                                .map(workers.client::lock)
                                .toList();
                workers.repeat(() -> run.await(chain(locks, worked)));
            }
            takeAsSet(run, names, 6_000);
        }
    },

    /**
     * The same with futures that threads wait for, of which the cluster cannot tell whose they are.
     * They meet pauses.
     */
    NESTED_FUTURES(10_000) {
        @Override
        void start(LoadRun run) {
            List<String> names = new ArrayList<>(names(run).subList(0, 2));
            Collections.shuffle(names, new Random(run.chance.number()));
            Runnable worked = run.expectEvery(1_500, "nobody works");
            Application workers = run.application();
            for (int threads = 0; threads < 2; threads++) {
                workers.repeat(
                        () -> {
                            List<LockGrant> grants =
                                    names.stream()
                                            .map(
                                                    name ->
                                                            run.await(
                                                                    workers.client
                                                                            .lock(name)
                                                                            .acquireAsync()))
                                            .toList();
                            worked.run();
                            run.sleep(200);
                            grants.forEach(LockGrant::release);
                        });
            }
            takeAsSet(run, names, 8_000);
        }
    },

    /** The same with Redis keys. */
    NESTED_KEYS(6_000) {
        @Override
        void start(LoadRun run) {
            List<LockName> keys = new ArrayList<>(run.world.locks.subList(0, 2));
            Collections.shuffle(keys, new Random(run.chance.number()));
            GatewayUser.Habits habits =
                    patient(keys, run.expectEvery(1_500, "no Redis caller works"));
            new RedisUser(run.gateways, habits, 10_000).next();
            new RedisUser(run.gateways, habits, 10_000).next();
            takeAsSet(run, names(run).subList(0, 2), 4_000);
        }
    },

    /** HTTP callers contend for a lock through all nodes. */
    HTTP_THROUGH_ALL_NODES(3_000) {
        @Override
        void start(LoadRun run) {
            GatewayUser.Habits habits =
                    patient(List.of(JOB), run.expectEvery(500, "no HTTP caller works"));
            new HttpUser(run.gateways, habits).next();
            new HttpUser(run.gateways, habits).next();
        }
    },

    /** An HTTP caller hangs up whenever it has to wait, and asks anew. */
    HTTP_HANG_UPS(15_000) {
        @Override
        void start(LoadRun run) {
            Runnable worked = run.expectEvery(5_500, "abandoned acquires block a lock");
            long timeoutMillis = run.chance.between(100, 600);
            new HttpUser(
                            run.gateways,
                            new GatewayUser.Habits(
                                    () -> List.of(JOB), () -> timeoutMillis, 0, worked))
                    .next();
            Application other = run.application();
            other.repeat(
                    () ->
                            other.client
                                    .lock(JOB.value())
                                    .tryAcquire(Duration.ofMillis(500))
                                    .ifPresent(
                                            grant -> {
                                                worked.run();
                                                run.sleep(1_000);
                                                worked.run();
                                                grant.release();
                                            }));
        }
    },

    /** Connections break while grants are pushed to sessions that have many other waits. */
    LOST_GRANTS(5_000) {
        @Override
        void start(LoadRun run) {
            Runnable worked = run.expectEvery(1_000, "a grant does not reach its caller");
            CompletableFuture<?> _ = run.application().client.lock(CROWDED.value()).acquireAsync();
            Application crowd = run.application();
            run.world.timeline.inMillis(
                    200,
                    () -> {
                        for (int waits = 0; waits < 12; waits++) {
                            CompletableFuture<?> unusedWait =
                                    crowd.client.lock(CROWDED.value()).acquireAsync();
                            new RedisUser(run.gateways, patient(List.of(CROWDED), () -> {}), 10_000)
                                    .next();
                        }
                    });
            for (Application each : List.of(crowd, run.application())) {
                each.repeat(
                        () ->
                                each.client
                                        .lock(JOB.value())
                                        .run(
                                                () -> {
                                                    worked.run();
                                                    run.sleep(20);
                                                }));
            }
            new RedisUser(run.gateways, patient(List.of(JOB), worked), 10_000).next();
            run.every(700, run.cluster.network::resetAll);
        }
    },

    /** A client's connection breaks while all its cached locks are recalled. */
    LOST_RECALLS(3_000) {
        @Override
        void start(LoadRun run) {
            Runnable served = run.expectEvery(2_000, "a recall does not reach its client");
            Application caching = run.application();
            Application next = run.application();
            caching.repeat(
                    () -> {
                        cacheAll(run, caching);
                        caching.process.cutOff(200);
                        List<CompletableFuture<Void>> uses =
                                names(run).stream()
                                        .map(
                                                name ->
                                                        next.client
                                                                .lock(name)
                                                                .acquireAsync()
                                                                .thenCompose(
                                                                        LockGrant::releaseAsync))
                                        .toList();
                        run.sleep(150);
                        run.cluster.network.resetAll();
                        uses.forEach(run::await);
                        served.run();
                    });
        }
    },

    /** Idle cached locks are all tried at once. */
    TRIES_OF_CACHED_LOCKS(5_000) {
        @Override
        void start(LoadRun run) {
            Runnable served = run.expectEvery(4_500, "tries do not end");
            Application caching = run.application();
            Application next = run.application();
            caching.repeat(
                    () -> {
                        cacheAll(run, caching);
                        for (CompletableFuture<Optional<LockGrant>> tried :
                                names(run).stream()
                                        .map(
                                                name ->
                                                        next.client
                                                                .lock(name)
                                                                .tryAcquireAsync(Duration.ZERO))
                                        .toList()) {
                            require(
                                    run.await(tried).isPresent(),
                                    "an idle cached lock is reported as held");
                            run.await(tried.join().orElseThrow().releaseAsync());
                        }
                        served.run();
                        run.sleep(1_000);
                    });
        }
    },

    /** Callers wait for each other's leases to end, while many other leases do. */
    MASS_EXPIRY(2_500) {
        @Override
        void start(LoadRun run) {
            Runnable granted = run.expectEvery(600, "an expired lease keeps its lock");
            Application application = run.application();
            for (int lease = 0; lease < 100; lease++) {
                CompletableFuture<?> _ =
                        application
                                .client
                                .lock("lease/" + lease)
                                .acquireAsync(
                                        AcquireOptions.defaults().maxHold(Duration.ofMillis(500)));
            }
            application.repeat(
                    () -> {
                        LockGrant _ =
                                application
                                        .client
                                        .lock(JOB.value())
                                        .acquire(
                                                AcquireOptions.defaults()
                                                        .maxHold(Duration.ofMillis(300)));
                        granted.run();
                    });
        }
    },

    /** Leaders work until they are interrupted, while their loops meet errors or stand still. */
    FAILING_LEADERS(30_000) {
        @Override
        void start(LoadRun run) {
            Runnable led = run.expectEvery(15_000, "nobody is elected");
            AtomicReference<Application> leader = new AtomicReference<>();
            for (int candidates = 0; candidates < 2; candidates++) {
                Application each = run.application(Duration.ofSeconds(2));
                Candidate _ =
                        each.client
                                .election(JOB.value())
                                .lead(
                                        token -> {
                                            require(
                                                    leader.compareAndSet(null, each),
                                                    "a leader was not interrupted before its successor started");
                                            led.run();
                                            if (run.chance.percent(70)) {
                                                each.process.failSoon();
                                            } else {
                                                each.process.blockLoop(5_000);
                                            }
                                            while (!Thread.currentThread().isInterrupted()) {
                                                run.world.threads.park(Long.MAX_VALUE);
                                            }
                                            leader.set(null);
                                        });
            }
        }
    };

    private static final LockName JOB = new LockName("job");
    private static final LockName CROWDED = new LockName("crowded");

    private final long millis;

    Load(long millis) {
        this.millis = millis;
    }

    abstract void start(LoadRun run);

    void run(long seed) {
        new LoadRun(seed).run(this::start, millis);
    }

    private static List<String> names(LoadRun run) {
        return run.world.locks.stream().map(LockName::value).toList();
    }

    private static GatewayUser.Habits patient(List<LockName> locks, Runnable worked) {
        return new GatewayUser.Habits(() -> locks, () -> GatewayUser.PATIENT_MILLIS, 100, worked);
    }

    /** Acquires as a thread, as a grant, or as a grant with a timeout. Returns the release. */
    private static Runnable acquire(DistributedLock lock, long style) {
        if (style == 0) {
            lock.lock();
            return lock::unlock;
        }
        LockGrant grant =
                style == 1 ? lock.acquire() : lock.tryAcquire(Duration.ofMinutes(1)).orElseThrow();
        return grant::release;
    }

    private static CompletableFuture<Void> chain(List<DistributedLock> locks, Runnable work) {
        if (locks.isEmpty()) {
            work.run();
            return CompletableFuture.completedFuture(null);
        }
        return locks.get(0).runAsync(() -> chain(locks.subList(1, locks.size()), work));
    }

    private static void takeAsSet(LoadRun run, List<String> names, long longestMillis) {
        Runnable granted = run.expectEvery(longestMillis, "a set starves");
        Application batch = run.application();
        batch.repeat(
                () -> {
                    run.sleep(run.chance.between(1, 300));
                    batch.client.lockSet(names.toArray(String[]::new)).run(granted);
                });
    }

    private static void cacheAll(LoadRun run, Application caching) {
        names(run)
                .forEach(
                        name ->
                                caching.client
                                        .lock(name)
                                        .acquire(
                                                AcquireOptions.defaults()
                                                        .cacheFor(Duration.ofMinutes(1)))
                                        .release());
    }
}
