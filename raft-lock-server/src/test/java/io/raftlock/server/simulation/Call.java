package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.protocol.LockName;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** One acquire through the API: its lock and options, drawn at random, and how it may end. */
final class Call {
    /** How long a timed try may wait for its first answer beyond its time. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final String CACHED = "cached";

    final Program program;
    final Object caller;
    final Feature kind;
    final List<LockName> names;
    final boolean isExclusive;
    final long beganAtStep;
    final long beganNanos;

    /** See {@link Releases#count}. */
    final long earlierReleases;

    /** Null for a semaphore. */
    final DistributedLock lock;

    AcquireOptions options = AcquireOptions.defaults();
    String metadata;
    boolean asyncRelease;
    HandOffLimit handOff = HandOffLimit.NONE;

    /** How long it waits, or null if without limit. */
    Duration longest;

    private final World world;
    private final Chance chance;

    private final Set<Feature> used = EnumSet.noneOf(Feature.class);
    private boolean refusesInOutage;
    private boolean failsIfUnavailable;

    /** Makes a call without options. For a set, the name is one of its locks. */
    Call(Program program, Object caller, Feature kind, LockName name) {
        this.program = program;
        this.caller = caller;
        this.kind = kind;
        world = program.world;
        chance = world.chance;
        beganAtStep = world.timeline.steps();
        beganNanos = world.timeline.nowNanos();
        earlierReleases = program.releases.count();
        refusesInOutage = program.refusesInOutage;
        asyncRelease = program.asyncRelease;
        isExclusive = kind != Feature.READ_LOCK && kind != Feature.SEMAPHORE;
        lock = lockOf(name.value());
        names = lock == null ? List.of(name) : lock.names().stream().map(LockName::new).toList();
        describe(world.nextCall());
    }

    /** Draws a call that fits the workload. */
    static Call any(Program program, Object caller) {
        World world = program.world;
        // A cached lock stays with its client only while others leave it alone.
        boolean isOwn = world.chance.percent(world.schedule.workload().cachedPercent);
        int number =
                (isOwn ? program.process.number : (int) world.chance.between(0, 59))
                        % Math.min(world.locks.size(), world.isHot() ? 2 : Integer.MAX_VALUE);
        Feature kind = world.chance.oneOf(world.schedule.workload().kindsOf(number));
        // Some take the lock for one of another kind.
        boolean isMistaken = world.chance.percent(1);
        return new Call(program, caller, isMistaken ? Feature.MUTEX : kind, world.locks.get(number))
                .withAnyOptions();
    }

    /** Returns the upgrade or downgrade of this call. */
    Call counterpart() {
        Feature other = isExclusive ? Feature.READ_LOCK : Feature.WRITE_LOCK;
        Call call = new Call(program, caller, other, names.get(0)).withAnyOptions();
        call.used.add(isExclusive ? Feature.DOWNGRADE : Feature.UPGRADE);
        return call;
    }

    private DistributedLock lockOf(String name) {
        return switch (kind) {
            case SEMAPHORE -> null;
            case STRIPE -> program.client.striped("lock", world.locks.size()).get(name);
            case READ_LOCK, WRITE_LOCK -> {
                DistributedReadWriteLock both = program.client.readWriteLock(name);
                yield isExclusive ? both.writeLock() : both.readLock();
            }
            case SET ->
                    program.client.lockSet(
                            Stream.of(name, anyName(), anyName())
                                    .distinct()
                                    .toArray(String[]::new));
            default -> program.client.lock(name);
        };
    }

    private String anyName() {
        return chance.oneOf(world.locks).value();
    }

    DistributedSemaphore semaphore() {
        return program.client.semaphore(names.get(0).value(), 3);
    }

    boolean isReadWrite() {
        return kind == Feature.READ_LOCK || kind == Feature.WRITE_LOCK;
    }

    boolean isSingleMutex() {
        return kind == Feature.MUTEX || kind == Feature.STRIPE || kind == Feature.TAKE_UP;
    }

    // -- options

    void describe(String text) {
        metadata = text;
        options = options.metadata(text);
    }

    void use(Feature feature, AcquireOptions with) {
        used.add(feature);
        options = with;
    }

    Call withAnyOptions() {
        Schedule.Workload workload = world.schedule.workload();
        if (isSingleMutex() && chance.percent(workload.cachedPercent)) {
            cache();
        } else if (!world.isHot() || chance.percent(10)) {
            limitHold(isSingleMutex() && workload.hasReservations());
        }
        if (chance.percent(world.isHot() ? 30 : 50)) {
            longest = chance.percent(30) ? Duration.ZERO : chance.duration(1, 1_500);
            failsIfUnavailable = chance.percent(30);
            options = failsIfUnavailable ? options.failIfUnavailable() : options;
        }
        if (chance.percent(10)) {
            whenUnavailable(UnavailablePolicy.REFUSE);
        }
        if (chance.percent(world.handsOff() ? 2 : 10)) {
            options = options.onProgress(position -> world.count(Feature.PROGRESS_REPORTED));
        }
        if (chance.percent(15)) {
            asyncRelease = !asyncRelease;
            options = options.asyncRelease(asyncRelease);
        }
        return this;
    }

    /** A cached lock is taken again only with the same metadata. */
    void cache() {
        describe(CACHED);
        options = options.cacheFor(chance.duration(50, 5_000));

        if (world.handsOff() && chance.percent(95)) {
            handOff = new HandOffLimit((int) chance.between(1, 5), chance.duration(5, 200));
            options = options.localHandOff(handOff.maxTurns(), handOff.maxTime());
        }
    }

    boolean isCached() {
        return metadata.equals(CACHED);
    }

    void limitHold(boolean mayHaveMinimum) {
        Duration most = chance.duration(10, chance.percent(60) ? 200 : 2_000);
        if (chance.percent(30)) {
            options = options.maxHold(most);
        }
        if (mayHaveMinimum && chance.percent(25)) {
            use(Feature.MIN_HOLD, options.minHold(chance.duration(1, most.toMillis())));
        }
    }

    /** Lets a thread take the lock within its client in an outage, if the call allows that. */
    void allowLocalHold() {
        if (isSingleMutex() && !used.contains(Feature.MIN_HOLD)) {
            whenUnavailable(UnavailablePolicy.LOCAL);
            program.mayHoldLocally.addAll(names);
        }
    }

    private void whenUnavailable(UnavailablePolicy policy) {
        refusesInOutage = true;
        options = options.whenUnavailable(policy);
    }

    // -- ends

    void granted() {
        checkOnTime();
        world.count(kind);
        used.forEach(world::count);
        if (world.history.isRestored()) {
            world.count(Feature.GRANT_AFTER_RESTORE);
        }
    }

    void timedOut() {
        checkOnTime();
        // A hold within the client refuses a try without asking, whatever the log has.
        boolean isUnsent =
                !world.history.hasAcquire(metadata)
                        || world.timeline.nowNanos() - beganNanos < Duration.ofMillis(1).toNanos();
        boolean isRefusedLocally = isUnsent && !Collections.disjoint(program.mayHoldLocally, names);
        if (longest.isZero() && !isRefusedLocally) {
            program.releases.checkTaken(this);
        }
        world.count(Feature.TIMEOUT);
    }

    /** Checks that the API documents this failure of this call. */
    void failed(Throwable failure) {
        checkOnTime();
        if (failure instanceof LockRefusedException refused
                && refused.code() == RefusalCode.DEADLOCK) {
            program.releases.checkDeadlock(this);
        }
        if (failure instanceof ClusterUnavailableException) {
            boolean isOneTry = longest != null && longest.isZero();
            require(refusesInOutage || longest != null, "a wait ends with %s", failure);
            if (longest == null) {
                world.count(Feature.REFUSED_IN_OUTAGE);
            } else if (failsIfUnavailable && !refusesInOutage && !isOneTry) {
                world.count(Feature.FAILED_AS_UNAVAILABLE);
            }
        } else if (failure instanceof LockLostException) {
            program.expectOfHold(failure);
        } else if (!(failure instanceof IllegalArgumentException && kind == Feature.SEMAPHORE)) {
            program.expectOfRequest(failure);
        }
    }

    private void checkOnTime() {
        if (longest != null) {
            Duration limit =
                    longest.isZero()
                            ? program.requestTimeout
                            : longest.plus(GRACE).plus(program.startupAllowance(beganNanos));
            program.checkOnTime(beganNanos, limit, "a timed try");
        }
    }
}
