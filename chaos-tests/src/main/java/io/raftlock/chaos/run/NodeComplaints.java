package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.InternalCheck;
import io.raftlock.chaos.checker.LogScan;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds errors in the logs of nodes and clients that no fault explains. Only faults of disks
 * explain errors, and failing names those of Redisson's resolver.
 */
final class NodeComplaints {
    /** How long after a fault an error can still come from it. */
    private static final long LATER_NANOS = 5_000_000_000L;

    /** How long a JVM remembers that a look-up failed. */
    private static final long NEGATIVE_CACHE_NANOS = 10_000_000_000L;

    private static final String UNRESOLVED = " ERROR ServiceManager - Unable to resolve redis";

    private static final long NANOS_PER_MILLI = 1_000_000;

    private static final Pattern TIME =
            Pattern.compile("^(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z) ");

    /** Errors that the engine logs in any cluster and recovers from. */
    private static final List<Pattern> OF_THE_ENGINE =
            List.of(
                    // A member is down when another one becomes the leader.
                    Pattern.compile("NodeImpl - Fail to add a replicator"),
                    // The same while a member is being added: the node asks the engine again.
                    Pattern.compile("NodeImpl - Node \\S+ start the replicator failed"),
                    // A leader steps down before it has committed the first entry of its term.
                    Pattern.compile(
                            "Fail to run ConfigurationChangeDone.*EPERM<1008>: Leader stepped"
                                    + " down"),
                    // The sender of a snapshot replaces it by a newer one, or stops.
                    Pattern.compile("CopySession - Fail to copy data"),
                    Pattern.compile("RemoteFileCopier - Fail to init channel"),
                    // The same while the receiver requests the list of files.
                    Pattern.compile("LocalSnapshotMetaTable - Null buf to load"),
                    // The leader repeats a snapshot that is already being loaded. Only the repeated
                    // request fails: the load continues, and the next request succeeds.
                    Pattern.compile(
                            "(?s)RpcRequestProcessor - handleRequest .*"
                                    + "NullPointerException: curCopier\n[^\n]*\n[^\n]*"
                                    + "SnapshotExecutorImpl\\.installSnapshot\\("),
                    // A failed heartbeat makes the leader forget that it is sending a snapshot, and
                    // its retry timer starts another transfer. That attempt fails before it changes
                    // anything. Replication continues when the first one succeeds or times out.
                    Pattern.compile(
                            "(?s)LogThreadPoolExecutor - Uncaught exception in pool: [^\n]*\n"
                                    + "[^\n]* already has a snapshot reader, current state is Probe"
                                    + "\n.*Replicator\\.onBlockTimeoutInNewThread\\("));

    /** Redisson logs an error whenever a fault keeps it from reaching a node. */
    private static final List<Pattern> OF_REDISSON =
            List.of(
                    Pattern.compile("ERROR (SentinelConnectionManager|PingConnectionHandler) - "),
                    Pattern.compile("ERROR MasterSlaveEntry - Unable to change master"));

    /** Kind of the event with the difference between wall clock and monotonic clock. */
    private static final String CLOCKS = "clocks";

    private final RunHistory history;

    /** Possible differences between the timestamps of log lines and the times of events. */
    private final List<Long> aheadNanos;

    /**
     * @param aheadNanos possible differences between the timestamps of log lines and the times of
     *     events. The first one applies if no clock was changed
     */
    NodeComplaints(RunHistory history, List<Long> aheadNanos) {
        this.history = history;
        this.aheadNanos = List.copyOf(aheadNanos);
    }

    /** Creates an instance for a finished run. */
    static NodeComplaints in(RunHistory history, Schedule schedule) {
        long machine =
                history.all(Event.Noted.class)
                        .filter(noted -> noted.kind().equals(CLOCKS))
                        .mapToLong(noted -> Long.parseLong(noted.text()))
                        .findFirst()
                        .orElseThrow();
        return new NodeComplaints(
                history,
                Stream.concat(
                                Stream.of(0),
                                schedule.steps().stream()
                                        .filter(step -> step.kind().isOfWallClock())
                                        .flatMap(Step::clockShiftsMillis))
                        .map(millis -> machine + millis * NANOS_PER_MILLI)
                        .distinct()
                        .toList());
    }

    /**
     * Returns an event with the difference between the clocks, for the beginning of the history.
     */
    static Event clocks() {
        long now = System.nanoTime();
        return new Event.Noted(now, CLOCKS, "machine", Long.toString(nanos(Instant.now()) - now));
    }

    private static long nanos(Instant at) {
        return at.getEpochSecond() * 1_000_000_000L + at.getNano();
    }

    /** Returns an event for each unexplained error in a log. */
    List<Event> of(String node, Path log) throws IOException {
        if (!Files.exists(log)) {
            return List.of();
        }
        List<FaultInterval> faults =
                history.faults().stream().filter(fault -> fault.targets().contains(node)).toList();
        return LogScan.DEFAULT
                .allowing(OF_THE_ENGINE)
                .allowing(OF_REDISSON)
                .scan(log, line -> faults.stream().noneMatch(fault -> explains(fault, line)))
                .stream()
                .<Event>map(
                        line ->
                                new Event.Noted(
                                        timesOf(line).get(0), InternalCheck.INTERNAL, node, line))
                .toList();
    }

    private boolean explains(FaultInterval fault, String line) {
        FaultKind kind = FaultKind.valueOf(fault.kind());
        if (kind == FaultKind.NAME_FAILURE) {
            return line.contains(UNRESOLVED)
                    && isWithin(fault, NEGATIVE_CACHE_NANOS + LATER_NANOS, line);
        }
        return kind.isOfDisks() && isWithin(fault, LATER_NANOS, line);
    }

    private boolean isWithin(FaultInterval fault, long laterNanos, String line) {
        // A line's timestamp is rounded down to a millisecond.
        return timesOf(line).stream()
                .anyMatch(at -> fault.touches(at - laterNanos, at + NANOS_PER_MILLI - 1));
    }

    /** Returns the possible times of a line. A line without a timestamp gets the end of the run. */
    private List<Long> timesOf(String line) {
        Matcher time = TIME.matcher(line);
        if (!time.find()) {
            return List.of(history.endNanos());
        }
        long said = nanos(Instant.parse(time.group(1)));
        return aheadNanos.stream().map(ahead -> said - ahead).toList();
    }
}
