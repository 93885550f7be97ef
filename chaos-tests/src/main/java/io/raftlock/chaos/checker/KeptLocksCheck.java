package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultKind;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One crash, pause or cut per TTL costs a client no lock, as long as it reaches another node. This
 * applies to the clients that reach only some nodes, which have the default settings and always
 * hold locks. It holds while name look-ups fail, too.
 */
final class KeptLocksCheck extends Check {
    private static final long TTL_NANOS = Duration.ofSeconds(10).toNanos();

    /** The longest round trip that the promise covers. */
    private static final Duration MOST_STALLED = Duration.ofSeconds(1);

    KeptLocksCheck() {
        super(
                LivenessCheck.INVARIANT,
                "kept locks",
                "one crash, pause or cut per TTL costs no lock if the client reaches another node",
                "faults that a client had to survive");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        NodeStarts starts = new NodeStarts(history);
        Map<String, String> hosts = new HashMap<>();
        history.all(Event.ClientStarted.class)
                .forEach(each -> hosts.put(each.client(), each.process()));
        for (Event.Noted reach :
                history.all(Event.Noted.class)
                        .filter(noted -> noted.kind().equals(Event.Noted.REACH))
                        .toList()) {
            Promise promise = new Promise(history, starts, reach);
            findings.examined(promise.countCoveredFaults());
            history.all(Event.SessionSeen.class)
                    .filter(seen -> seen.state().equals("LOST"))
                    .filter(seen -> reach.where().equals(hosts.get(seen.client())))
                    .filter(seen -> promise.holdsAt(seen.atNanos()))
                    .forEach(
                            seen ->
                                    findings.add(
                                            "%s, which reaches %s, lost its session (%s) with at most one fault per TTL"
                                                    .formatted(
                                                            seen.client(),
                                                            reach.text(),
                                                            seen.detail()),
                                            seen.atNanos()));
        }
    }

    /** Finds the times at which the client on one host must not lose a session. */
    private static final class Promise {
        private final RunHistory history;
        private final NodeStarts starts;
        private final Set<String> nodes;
        private final Set<String> reached;

        /** Until then, some nodes may be of a release that does not keep the promise. */
        private final long sinceNanos;

        /** The faults of the nodes and of this client. */
        private final List<FaultInterval> faults;

        private final List<FaultInterval> nameFailures;

        Promise(RunHistory history, NodeStarts starts, Event.Noted reach) {
            this.history = history;
            this.starts = starts;
            nodes =
                    history.all(Event.NodeStarted.class)
                            .map(Event.NodeStarted::node)
                            .collect(Collectors.toSet());
            reached = Set.of(reach.text().split(","));
            sinceNanos = reach.atNanos();
            nameFailures = history.faults().stream().filter(Promise::isOfNames).toList();
            faults =
                    history.faults().stream()
                            .filter(fault -> !isOfNames(fault))
                            .filter(
                                    fault ->
                                            fault.targets().contains(reach.where())
                                                    || fault.targets().stream()
                                                            .anyMatch(nodes::contains))
                            .toList();
        }

        private static boolean isOfNames(FaultInterval fault) {
            return fault.kind().equals(FaultKind.NAME_FAILURE.name());
        }

        /** A fault that stops all keep-alives ends a lease just under a TTL after it began. */
        int countCoveredFaults() {
            return (int)
                    faults.stream()
                            .filter(fault -> holdsAt(fault.beganNanos() + TTL_NANOS - 1))
                            .count();
        }

        boolean holdsAt(long nanos) {
            long fromNanos = nanos - TTL_NANOS;
            List<FaultInterval> recent =
                    faults.stream().filter(fault -> fault.touches(fromNanos, nanos)).toList();
            return nanos >= sinceNanos
                    && recent.stream().allMatch(fault -> isCovered(fault) && isAlone(fault))
                    && history.all(Event.NodeStarted.class)
                            .noneMatch(start -> isInTheWay(start, recent, nanos))
                    && history.stalls().within(fromNanos, nanos).compareTo(MOST_STALLED) <= 0
                    && !history.wasOverloaded(fromNanos, nanos);
        }

        private boolean isCovered(FaultInterval fault) {
            Set<String> targets = fault.targets();
            return FaultKind.valueOf(fault.kind()).isCrashPauseOrCut()
                    && targets.size() == 1
                    && nodes.containsAll(targets)
                    && !targets.containsAll(reached);
        }

        private boolean isAlone(FaultInterval fault) {
            long began = fault.beganNanos();
            return faults.stream()
                    .filter(other -> !other.equals(fault) && other.beganNanos() <= began)
                    .allMatch(
                            other ->
                                    other.endedNanos() < began
                                            && began - other.beganNanos() >= TTL_NANOS);
        }

        /**
         * Whether a node was still starting when another had a fault, or was the only one that the
         * client reaches.
         */
        private boolean isInTheWay(
                Event.NodeStarted start, List<FaultInterval> recent, long nanos) {
            if (start.atNanos() > nanos) {
                return false;
            }
            long readyNanos = readyNanos(start);
            return recent.stream()
                            .anyMatch(
                                    fault ->
                                            !fault.targets().contains(start.node())
                                                    && readyNanos > fault.beganNanos())
                    || (reached.equals(Set.of(start.node())) && readyNanos > nanos - TTL_NANOS);
        }

        /** A node that starts while look-ups fail knows no address until they work again. */
        private long readyNanos(Event.NodeStarted start) {
            long runningNanos = starts.readyNanos(start.node(), start.atNanos());
            return nameFailures.stream()
                    .filter(failure -> failure.touches(start.atNanos(), runningNanos))
                    .mapToLong(FaultInterval::endedNanos)
                    .reduce(runningNanos, Math::max);
        }
    }
}
