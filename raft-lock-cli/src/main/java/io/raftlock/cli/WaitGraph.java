package io.raftlock.cli;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Renders the wait-for graph, whose vertices are locks and sessions. */
record WaitGraph(List<LockSummary> locks) {
    /**
     * Returns the graph as text trees: below a lock are its waiters, and below a waiter the locks
     * that it holds. Each lock is drawn once.
     */
    List<String> text() {
        if (locks.isEmpty()) {
            return List.of("nobody waits");
        }
        Set<SessionId> waitingSessions =
                locks.stream()
                        .flatMap(lock -> lock.waiters().stream())
                        .map(LockParty::session)
                        .collect(Collectors.toSet());
        Set<LockName> drawnLocks = new HashSet<>();
        List<String> lines = new ArrayList<>();
        // Start with the locks whose holders are not waiting, since those holders block everyone
        // else. Any locks still undrawn after that are blocked by a cycle.
        List<LockSummary> roots = new ArrayList<>(locks);
        roots.sort(Comparator.comparing(lock -> isHeldBy(lock, waitingSessions)));
        for (LockSummary root : roots) {
            if (!drawnLocks.contains(root.name())) {
                lines.addAll(tree(root, drawnLocks));
            }
        }
        return Collections.unmodifiableList(lines);
    }

    private static boolean isHeldBy(LockSummary lock, Set<SessionId> sessions) {
        return lock.holders().stream().map(LockParty::session).anyMatch(sessions::contains);
    }

    private List<String> tree(LockSummary lock, Set<LockName> drawnLocks) {
        if (!drawnLocks.add(lock.name())) {
            return List.of(LockText.name(lock.name()) + " (see above)");
        }
        List<List<String>> branches = new ArrayList<>();
        for (LockParty waiter : lock.waiters()) {
            List<List<String>> heldLockTrees = new ArrayList<>();
            // Do not expand a waiter whose session also holds this lock: threads of one client
            // often wait for each other, and that subtree would add nothing.
            Set<SessionId> session = Set.of(waiter.session());
            if (!isHeldBy(lock, session)) {
                for (LockSummary other : locks) {
                    if (isHeldBy(other, session)) {
                        heldLockTrees.add(tree(other, drawnLocks));
                    }
                }
            }
            branches.add(
                    drawTree(
                            LockText.party(waiter)
                                    + (heldLockTrees.isEmpty() ? " waits" : " waits, and holds"),
                            heldLockTrees));
        }
        int unlistedCount = lock.waiterCount() - lock.waiters().size();
        if (unlistedCount > 0) {
            branches.add(List.of("and " + unlistedCount + " more"));
        }
        return drawTree(
                LockText.name(lock.name()) + " held by " + LockText.holders(lock), branches);
    }

    private static List<String> drawTree(String root, List<List<String>> branches) {
        List<String> lines = new ArrayList<>(List.of(root));
        for (int index = 0; index < branches.size(); index++) {
            boolean isLast = index == branches.size() - 1;
            List<String> branch = branches.get(index);
            lines.add((isLast ? "`- " : "|- ") + branch.get(0));
            branch.stream().skip(1).forEach(line -> lines.add((isLast ? "   " : "|  ") + line));
        }
        return lines;
    }

    /** Returns the graph for Graphviz. Arrows point to what is waited for. */
    List<String> dot() {
        List<String> lines = new ArrayList<>(List.of("digraph waits {", "  rankdir=LR;"));
        for (LockSummary lock : locks) {
            String lockVertex = dotId(LockText.name(lock.name()));
            lines.add("  %s [shape=box];".formatted(lockVertex));
            for (LockParty holder : lock.holders()) {
                lines.add(
                        "  %s -> %s [label=\"held by\"];"
                                .formatted(lockVertex, dotId(LockText.party(holder))));
            }
            for (int index = 0; index < lock.waiters().size(); index++) {
                lines.add(
                        "  %s -> %s [label=\"waits %d of %d\", style=dashed];"
                                .formatted(
                                        dotId(LockText.party(lock.waiters().get(index))),
                                        lockVertex,
                                        index + 1,
                                        lock.waiterCount()));
            }
        }
        lines.add("}");
        return lines;
    }

    private static String dotId(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
