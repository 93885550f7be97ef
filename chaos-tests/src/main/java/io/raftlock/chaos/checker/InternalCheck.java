package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;

import java.util.Set;

/** No process exits by itself, and no log has unexpected errors. */
public final class InternalCheck extends Check {
    /** Kind of the events that report an internal failure, such as an error in a node's log. */
    public static final String INTERNAL = "internal";

    /** Kinds of events that report a failure. */
    private static final Set<String> KINDS = Set.of(INTERNAL, "unexpected");

    /** Exit code of a client that was killed. */
    private static final int KILLED = 137;

    /**
     * Exit code of a client that could not close in time, for example because the cluster was
     * unavailable.
     */
    private static final int STUCK = 4;

    InternalCheck() {
        super(
                15,
                "no internal failure",
                "no process exits by itself, and no log has an error that the schedule does not"
                        + " explain",
                "node starts");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        findings.examined(evidence.history().all(Event.NodeStarted.class).count());
        evidence.history()
                .all(Event.NodeEnded.class)
                .filter(ended -> !ended.wanted())
                .forEach(
                        ended ->
                                findings.add(
                                        "%s exited by itself in life %d, with exit code %d"
                                                .formatted(
                                                        ended.node(),
                                                        ended.life(),
                                                        ended.exitCode()),
                                        ended.atNanos()));
        long lastNanos = evidence.history().beganNanos(Event.Phase.FINAL).orElse(Long.MAX_VALUE);
        evidence.history()
                .all(Event.ClientEnded.class)
                .filter(ended -> !isExpected(ended, lastNanos))
                .forEach(
                        ended ->
                                findings.add(
                                        "%s ended with exit code %d"
                                                .formatted(ended.client(), ended.exitCode()),
                                        ended.atNanos()));
        evidence.history()
                .all(Event.Noted.class)
                .filter(noted -> KINDS.contains(noted.kind()))
                .forEach(
                        noted ->
                                findings.add(
                                        "%s: %s".formatted(noted.where(), noted.text()),
                                        noted.atNanos()));
    }

    private static boolean isExpected(Event.ClientEnded ended, long lastNanos) {
        return ended.exitCode() == 0
                || ended.exitCode() == KILLED
                || (ended.exitCode() == STUCK && ended.atNanos() < lastNanos);
    }
}
