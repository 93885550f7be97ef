package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.Sharing;
import io.raftlock.server.lock.Claim;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * No two clients believe at the same time that they hold a lock, unless its kind allows it. A
 * client's belief lasts from the answer to its acquire until the last time that its guard confirmed
 * the hold, if it ever did. If the process was paused, both ends are conservative, so a pause is no
 * excuse. A clock with a wrong rate is.
 */
final class BeliefCheck extends Check {
    BeliefCheck() {
        super(
                11,
                "belief",
                "no two clients believe at the same time that they hold conflicting locks",
                "holds seen by clients");
    }

    /**
     * What a client believes.
     *
     * @param hold that the log has for the call, or null if it has none
     */
    private record Belief(Operation call, @Nullable LoggedHold hold, long fromNanos, long toNanos) {
        /** Returns the position of the grant, according to the answer if there was one. */
        long granted() {
            return call.token() == 0 && hold != null ? hold.granted() : call.token();
        }
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        UnreliableClocks clocks = new UnreliableClocks(evidence);
        evidence.history()
                .byLock()
                .forEach(
                        (lock, calls) ->
                                new Overlaps(evidence.ledger().sharing(), clocks, findings)
                                        .find(beliefs(calls, evidence)));
    }

    private static List<Belief> beliefs(List<Operation> calls, Evidence evidence) {

        List<Belief> beliefs = new ArrayList<>();
        for (Operation call : calls) {
            // If the first answer to a request was lost, the hold belongs to its retry.
            OptionalLong until = Leases.reliedOnUntil(call, evidence);
            if (until.isPresent()) {
                beliefs.add(
                        new Belief(
                                call,
                                holdOf(call, evidence),
                                call.returnedNanos(),
                                until.getAsLong()));
            }
        }
        beliefs.sort(Comparator.comparingLong(Belief::fromNanos));
        return beliefs;
    }

    private static @Nullable LoggedHold holdOf(Operation call, Evidence evidence) {
        return evidence.holdsOf(call).stream().findFirst().orElse(null);
    }

    /** Finds beliefs of one lock that cannot all be true. */
    private record Overlaps(Sharing sharing, UnreliableClocks clocks, Findings findings) {
        void find(List<Belief> inOrder) {
            List<Belief> open = new ArrayList<>();
            for (Belief belief : inOrder) {
                findings.examined();
                open.removeIf(earlier -> earlier.toNanos() <= belief.fromNanos());
                List<Belief> reliable =
                        open.stream().filter(earlier -> areReliable(earlier, belief)).toList();
                conflicts(belief, reliable).forEach(earlier -> report(earlier, belief));
                open.add(belief);
            }
        }

        private boolean areReliable(Belief earlier, Belief later) {
            long from = earlier.fromNanos();
            long to = Math.max(earlier.toNanos(), later.toNanos());
            return !clocks.wereUnreliable(earlier.call().client(), from, to)
                    && !clocks.wereUnreliable(later.call().client(), from, to);
        }

        /** Returns the earlier beliefs that exclude this one, by themselves or all together. */
        private List<Belief> conflicts(Belief belief, List<Belief> earlier) {
            List<Belief> alone =
                    earlier.stream().filter(each -> !canBeTrue(belief, List.of(each))).toList();
            return alone.isEmpty() && !canBeTrue(belief, earlier) ? earlier : alone;
        }

        /** All are true if the last one to be granted fitted beside the others. */
        private boolean canBeTrue(Belief belief, List<Belief> earlier) {
            long granted = belief.granted();
            List<Claim> others = new ArrayList<>();
            for (Belief each : earlier) {
                if (each.hold() == null) {
                    return false;
                }
                others.add(each.hold().claim());
                granted = Math.max(granted, each.granted());
            }
            return earlier.isEmpty()
                    || (belief.hold() != null
                            && sharing.fits(belief.hold().claim(), others, granted));
        }

        private void report(Belief earlier, Belief later) {
            long untilNanos = Math.min(earlier.toNanos(), later.toNanos());
            findings.add(
                    "%s and %s both held it for %,d us"
                            .formatted(
                                    earlier.call(),
                                    later.call(),
                                    (untilNanos - later.fromNanos()) / 1_000),
                    later.fromNanos(),
                    earlier.call().call(),
                    later.call().call());
        }
    }
}
