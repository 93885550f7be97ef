package io.raftlock.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response.ClusterView;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.StoredEntry;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.logging.NodeLog;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of a node. Counted on the apply thread, read by any thread. */
public final class ServerMetrics implements AutoCloseable {
    /** The version of raft-lock that this node runs. */
    public static final String VERSION =
            Objects.requireNonNullElse(
                    ServerMetrics.class.getPackage().getImplementationVersion(), "unknown");

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Outcome.Kind, Counter> outcomes = new EnumMap<>(Outcome.Kind.class);
    private final Map<Notice.Kind, Counter> notices = new EnumMap<>(Notice.Kind.class);
    private final Map<EndReason, Counter> endedSessions = new EnumMap<>(EndReason.class);
    private final Map<HoldRecord.Outcome, Counter> lostHolds =
            new EnumMap<>(HoldRecord.Outcome.class);
    private final Histogram acquires = new Histogram();
    private final Histogram holds = new Histogram();
    private final Histogram listReads = new Histogram();
    private final AtomicLong longestListReadNanos = new AtomicLong();
    private final ReplicatedLog log;

    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();

    /**
     * Registers all metrics.
     *
     * @param diskFreeBytes free space on the disk of the data directory, or -1 if unknown
     * @param openConnections how many clients are connected
     * @param acceptedConnections how many connections there have been since startup, including
     *     refused ones
     * @param busyRefusals how many requests have been refused with BUSY since startup
     */
    public ServerMetrics(
            ReplicatedLog log,
            LongSupplier diskFreeBytes,
            IntSupplier openConnections,
            LongSupplier acceptedConnections,
            LongSupplier busyRefusals) {
        this.log = log;

        for (Outcome.Kind kind : Outcome.Kind.values()) {
            outcomes.put(
                    kind, counter("raftlock.commands", "Commands applied", "outcome", kind.name()));
        }
        for (Notice.Kind kind : Notice.Kind.values()) {
            notices.put(
                    kind,
                    counter(
                            "raftlock.notices",
                            "Events for clients, by kind",
                            "kind",
                            kind.name()));
        }
        gauge("raftlock.leading", "1 while this node is the leader", () -> log.isLeading() ? 1 : 0);
        gauge(
                "raftlock.has.leader",
                "1 while this node is the leader or follows one",
                () -> log.leadership().leaderId().isEmpty() ? 0 : 1);
        Gauge.builder("raftlock.version", () -> 1)
                .description("Always 1; the label has the version")
                .tag("version", VERSION)
                .register(registry);
        gauge("raftlock.term", "Current term", () -> log.currentTerm());
        stateGauge(
                "raftlock.applied.index", "Last log index applied", LockStateMachine::appliedIndex);
        stateGauge("raftlock.sessions", "Open sessions", LockStateMachine::sessionCount);
        stateGauge("raftlock.holds", "Locks held", LockStateMachine::holdCount);
        stateGauge("raftlock.waiters", "Waiting acquires", LockStateMachine::waiterCount);
        gauge(
                "raftlock.disk.free.bytes",
                "Free space on the disk of the data directory, -1 if unknown",
                diskFreeBytes::getAsLong);
        gauge("raftlock.connections", "Client connections", openConnections::getAsInt);
        functionCounter(
                "raftlock.connections.accepted",
                "Client connections since the start, including refused ones",
                acceptedConnections);
        functionCounter(
                "raftlock.refused.busy",
                "Requests refused with BUSY since the start",
                busyRefusals);
        functionCounter(
                "raftlock.log.lines.dropped",
                "Log lines dropped because the log output was too slow",
                NodeLog.QUEUE::dropped);
        registerLockMetrics();
        registerStoredStateGauges();
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        garbageCollection.bindTo(registry);
    }

    private void registerLockMetrics() {
        stateGauge(
                "raftlock.longest.queue",
                "Waiters of the most contended lock",
                LockStateMachine::longestQueue);
        stateGauge(
                "raftlock.cached.holds",
                "Locks that clients have cached",
                LockStateMachine::cachedCount);
        histogram(
                "raftlock_acquire_seconds",
                "Time from the arrival of an acquire to its grant, on the leader",
                acquires);
        histogram(
                "raftlock_hold_seconds",
                "Time from a grant to the end of its hold, on the leader",
                holds);
        histogram(
                "raftlock_list_read_seconds",
                "How long a list request blocked the state machine",
                listReads);
        gauge(
                "raftlock.list.read.longest.seconds",
                "Longest time that a list request has blocked the state machine since startup",
                () -> longestListReadNanos.doubleValue() / 1e9);
        for (EndReason reason : List.of(EndReason.SESSION_EXPIRED, EndReason.SESSION_CLOSED)) {
            String help = "Sessions that ended while this node was the leader";
            String label = reason.name().replace("SESSION_", "");
            endedSessions.put(reason, counter("raftlock.sessions.ended", help, "reason", label));
        }
        registerLostHoldCounter(HoldRecord.Outcome.SESSION_EXPIRED, EndReason.SESSION_EXPIRED);
        registerLostHoldCounter(HoldRecord.Outcome.GAVE_UP, EndReason.SESSION_EXPIRED);
        registerLostHoldCounter(HoldRecord.Outcome.TIME_LIMIT, EndReason.MAX_HOLD_REACHED);
        registerLostHoldCounter(HoldRecord.Outcome.FORCED, EndReason.FORCED);
    }

    private void registerLostHoldCounter(HoldRecord.Outcome outcome, EndReason label) {
        String help = "Holds that were lost while this node was the leader";
        lostHolds.put(outcome, counter("raftlock.holds.lost", help, "reason", label.name()));
    }

    private void registerStoredStateGauges() {
        for (StoredEntry.Kind kind : StoredEntry.Kind.values()) {
            Gauge.builder("raftlock.stored", () -> log.read(s -> s.inventory().storedCount(kind)))
                    .description("Latches, resized semaphores and reservations")
                    .tag("kind", kind.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        stateGauge(
                "raftlock.state.bytes",
                "Estimated heap usage of the state",
                LockStateMachine::footprintBytes);
    }

    /** Registers the gauge for the state's heap limit. */
    public void showStateLimit(long bytes) {
        gauge(
                "raftlock.state.limit.bytes",
                "Limit on the state's heap usage, enforced while this node is the leader",
                () -> bytes);
    }

    /** Registers the counter of log entries that the lock history has dropped. */
    public void countDroppedHistory(LongSupplier entries) {
        functionCounter(
                "raftlock.history.dropped.entries",
                "Log entries that the history could not record",
                entries);
    }

    /** Registers the metrics of another part of the node. */
    public void register(MeterBinder metrics) {
        metrics.bindTo(registry);
    }

    /** Registers the membership metrics of the named cluster. */
    public void watchMembers(
            String cluster, Supplier<ClusterView> view, Supplier<ClusterHealth> health) {
        MemberMetrics members = new MemberMetrics(cluster, view, health);
        register(members);
        registerCollector(members::cluster);
    }

    /** Registers the metrics of the Raft group. */
    public void watch(GroupMetrics group) {
        histogram(
                "raftlock_log_sync_seconds",
                "Duration of a log write, including the sync",
                group.syncs());
        histogram(
                "raftlock_commit_seconds",
                "Time from the proposal of an entry to its commit, on the leader",
                group.commits());
        gauge(
                "raftlock.snapshot.age.seconds",
                "Age of this node's snapshot, NaN without one",
                group::snapshotAgeSeconds);
        functionCounter(
                "raftlock.snapshots.failed",
                "Snapshots that could not be written",
                group::failedSnapshots);
        functionCounter(
                "raftlock.elections",
                "Terms in which this node has known a leader",
                group::elections);
        registerCollector(() -> reachabilityGauge(group.peers()));
    }

    /** Starts to sample the metrics for the console, until the result is closed. */
    public ActivityRecorder recordActivity(GroupMetrics group) {
        return new ActivityRecorder(
                VERSION,
                group,
                new History(acquires, holds, group),
                () -> log.read(ServerMetrics::counts),
                this::totals);
    }

    private static Activity.Counts counts(LockStateMachine state) {
        return new Activity.Counts(state.sessionCount(), state.holdCount(), state.waiterCount());
    }

    private History.Totals totals() {
        return new History.Totals(
                count(outcomes.get(Outcome.Kind.GRANTED))
                        + count(notices.get(Notice.Kind.WAITER_GRANTED)),
                count(outcomes.get(Outcome.Kind.QUEUED)),
                count(outcomes.get(Outcome.Kind.REFUSED)));
    }

    private static double count(@Nullable Counter counter) {
        return counter == null ? 0 : counter.count();
    }

    private static GaugeSnapshot reachabilityGauge(Map<String, Boolean> peers) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder()
                        .name("raftlock_peer_reachable")
                        .help("1 if the voter is reachable; reported only by the leader");
        peers.forEach(
                (id, isReachable) ->
                        gauge.dataPoint(
                                new GaugeDataPointSnapshot(
                                        isReachable ? 1 : 0, Labels.of("peer", id), null)));
        return gauge.build();
    }

    private void histogram(String name, String help, Histogram histogram) {
        registerCollector(
                () ->
                        HistogramSnapshot.builder()
                                .name(name)
                                .help(help)
                                .dataPoint(histogram.snapshot())
                                .build());
    }

    private void registerCollector(Collector collector) {
        registry.getPrometheusRegistry().register(collector);
    }

    /**
     * Registers the counter of failed TLS handshakes.
     *
     * @param failureCount supplies the count since startup
     */
    public void countHandshakes(LongSupplier failureCount) {
        functionCounter(
                "raftlock.tls.handshakes.failed",
                "TLS handshakes that failed since the start",
                failureCount);
    }

    private Counter counter(String name, String help, String tag, String value) {
        return Counter.builder(name)
                .description(help)
                .tag(tag, value.toLowerCase(Locale.ROOT))
                .register(registry);
    }

    private void gauge(String name, String help, Supplier<Number> value) {
        Gauge.builder(name, value).description(help).register(registry);
    }

    /**
     * Registers a counter. Micrometer references a counter's source weakly, so this object, which
     * lives as long as the registry, stands in for it.
     */
    private void functionCounter(String name, String help, LongSupplier count) {
        FunctionCounter.builder(name, this, _ -> (double) count.getAsLong())
                .description(help)
                .register(registry);
    }

    private void stateGauge(String name, String help, Function<LockStateMachine, Number> value) {
        gauge(name, help, () -> log.read(value));
    }

    /**
     * Counts the outcomes and notices of an entry. A cancel request that refers to no acquire is
     * counted as {@code DONE}, and a transaction that creates a Redis key as {@code GRANTED}. Must
     * be called on the apply thread.
     */
    public void applied(Entry entry, Applied applied) {
        for (int i = 0; i < applied.outcomes().size(); i++) {
            Outcome outcome = applied.outcomes().get(i);
            Outcome.Kind kind = outcome.kind();
            // A cancel request that refers to no acquire only consumes its own request number. Such
            // a request is sent, for example, when an HTTP caller fetches its grant.
            if (outcome instanceof Outcome.Cancelled
                    && !(entry.commands().get(i).request() instanceof Request.CancelAcquire cancel
                            && cancel.acquireNumber() != 0)) {
                kind = Outcome.Kind.DONE;
            } else if (outcome instanceof Outcome.Transacted transacted
                    && transacted.result().hasTaken()) {
                kind = Outcome.Kind.GRANTED;
            }
            increment(outcomes.get(kind));
        }
        applied.notices().forEach(this::countNotice);
    }

    /**
     * Counts a notice. Only the leader counts ended sessions, so that replaying the log raises no
     * alert.
     */
    private void countNotice(Notice notice) {
        increment(notices.get(notice.kind()));
        if (notice instanceof Notice.SessionEnded ended && log.isLeading()) {
            increment(endedSessions.get(ended.reason()));
        }
    }

    /** Counts a lost hold. Ignores outcomes that are not losses, such as a release. */
    public void holdLost(HoldRecord.Outcome cause) {
        increment(lostHolds.get(cause));
    }

    /** Records the time from the arrival of an acquire to its grant. For use by any thread. */
    public void acquired(long nanos) {
        acquires.record(nanos);
    }

    /** Records the time from a grant to the end of its hold. For use by any thread. */
    public void held(long millis) {
        holds.record(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /**
     * Records how long a listing of locks, sessions or waits spent reading the state. For use by
     * any thread.
     */
    public void listRead(long nanos) {
        listReads.record(nanos);
        longestListReadNanos.accumulateAndGet(nanos, Math::max);
    }

    private static void increment(@Nullable Counter counter) {
        if (counter != null) {
            counter.increment();
        }
    }

    /** Returns all metrics in the text format of Prometheus. */
    public String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        garbageCollection.close();
        registry.close();
    }
}
