package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.MemberChange;
import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.history.Event.Stage;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.cli.ExitCode;

import java.time.Duration;
import java.util.Optional;

/**
 * Each change of the members is completed, and soon if no other fault interferes. Then a removed
 * node also ends by itself.
 */
final class MemberChangeCheck extends Check {
    /** Includes the start of a process on a busy machine. */
    private static final Duration LONGEST = Duration.ofSeconds(30);

    private static final Duration LONGEST_EXIT = Duration.ofSeconds(10);

    MemberChangeCheck() {
        super(
                18,
                "member changes",
                "each membership change completes, and a removed node exits by itself",
                "changes");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        history.all(MemberChange.class)
                .filter(change -> change.stage() == Stage.REQUESTED)
                .forEach(change -> check(change, history, findings));
    }

    private static void check(MemberChange change, RunHistory history, Findings findings) {
        findings.examined();
        Optional<MemberChange> complete =
                history.all(MemberChange.class)
                        .filter(other -> other.stage() == Stage.COMPLETE)
                        .filter(other -> other.node().equals(change.node()))
                        .filter(other -> other.atNanos() >= change.atNanos())
                        .findFirst();
        if (complete.isEmpty()) {
            report(change, "was not completed", findings);
            return;
        }
        long end = complete.get().atNanos();
        if (end - change.atNanos() > LONGEST.toNanos()
                && isAlone(change.atNanos(), change.atNanos() + LONGEST.toNanos(), history)) {
            long seconds = Duration.ofNanos(end - change.atNanos()).toSeconds();
            report(change, "took %d s without another fault".formatted(seconds), findings);
        }
        long exitEnd = end + LONGEST_EXIT.toNanos();
        if (change.change() == Membership.REMOVE
                && isAlone(change.atNanos(), exitEnd, history)
                && !exited(change, exitEnd, history)) {
            report(change, "did not make the node exit by itself", findings);
        }
    }

    /** Whether only the fault that the change is a part of was active. */
    private static boolean isAlone(long fromNanos, long toNanos, RunHistory history) {
        return history.faults().stream().filter(each -> each.touches(fromNanos, toNanos)).count()
                        <= 1
                && history.stalls().within(fromNanos, toNanos).isZero();
    }

    private static boolean exited(MemberChange removed, long untilNanos, RunHistory history) {
        return history.all(Event.NodeEnded.class)
                .filter(ended -> ended.node().equals(removed.node()))
                .filter(ended -> ended.exitCode() == ExitCode.REMOVED)
                .anyMatch(
                        ended ->
                                ended.atNanos() >= removed.atNanos()
                                        && ended.atNanos() <= untilNanos);
    }

    private static void report(MemberChange change, String what, Findings findings) {
        findings.add(
                "%s of %s %s".formatted(change.change(), change.node(), what), change.atNanos());
    }
}
