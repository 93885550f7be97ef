package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.FaultGaps.Window;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The grants to the STEADY workload. It asks for free locks all the time, so a gap between them is
 * a time in which the cluster could not grant.
 */
record SteadyGrants(List<Operation> grants, List<Window> gaps) {
    static final String WORKLOAD = "STEADY";

    static Set<String> clients(RunHistory history) {
        return history.all(Event.ClientStarted.class)
                .filter(client -> client.workload().equals(WORKLOAD))
                .map(Event.ClientStarted::client)
                .collect(Collectors.toSet());
    }

    /** Has no gaps if the run lacks that workload. */
    static SteadyGrants of(RunHistory history) {
        Set<String> clients = clients(history);
        long endNanos = history.beganNanos(Event.Phase.FINAL).orElse(history.endNanos());
        List<Operation> grants =
                history.operations().stream()
                        .filter(
                                call ->
                                        clients.contains(call.client())
                                                && call.isGranted()
                                                && call.returnedNanos() <= endNanos)
                        .sorted(Comparator.comparingLong(Operation::returnedNanos))
                        .toList();
        List<Window> gaps = new ArrayList<>();
        for (int i = 0; i < grants.size(); i++) {
            gaps.add(
                    new Window(
                            grants.get(i).returnedNanos(),
                            i + 1 < grants.size() ? grants.get(i + 1).returnedNanos() : endNanos));
        }
        return new SteadyGrants(grants, gaps);
    }
}
