package io.raftlock.cli;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.Command;

import java.util.ArrayList;
import java.util.List;

/** Asks the leader who holds a lock. */
@Command(
        name = "holder",
        description = {
            "Shows who holds a lock, or that it is free.",
            "Exits with 1 if there is no leader."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock holder orders/42")
final class HolderCommand extends LockViewCommand {
    @Override
    List<String> lines(LockView view) {
        return view.lock().holders().isEmpty() ? List.of(unheld(view)) : held(view);
    }

    /** A latch is not reported as free, because its name cannot be locked. */
    private String unheld(LockView view) {
        if (!view.isLatch()) {
            return PrintableText.quoted(name) + " is free";
        }
        return view.isFree()
                ? view.summaryLine()
                : "%s is a closed latch, %d waiting"
                        .formatted(PrintableText.quoted(name), view.lock().waiterCount());
    }

    private List<String> held(LockView view) {
        LockSummary lock = view.lock();
        LockParty oldest = lock.holders().get(0);
        List<String> lines = new ArrayList<>();
        lines.add("lock      " + PrintableText.quoted(name));
        lines.add("client    " + PrintableText.quoted(oldest.client().name()));
        lines.add("host      " + PrintableText.quoted(oldest.client().host()));
        lines.add("pid       " + oldest.client().pid());
        lines.add("metadata  " + PrintableText.quoted(oldest.metadata()));
        lines.add(
                "session   "
                        + (LockJson.isReservation(oldest)
                                ? "none: the lock is reserved, and nobody holds it"
                                : oldest.session()));
        lines.add("token     " + oldest.token());
        lines.add("waiters   " + lock.waiterCount());
        if (oldest.sinceMillis() != 0) {
            lines.add("held for  " + seconds(view.clockMillis() - oldest.sinceMillis()));
        }
        if (oldest.isBeingReleased()) {
            lines.add("state     being released by an operator");
        }
        if (oldest.untilMillis() != 0) {
            lines.add("ends in   " + seconds(oldest.untilMillis() - view.clockMillis()));
        }
        if (lock.holderCount() > 1 || !lock.waiters().isEmpty()) {
            TextTable table =
                    new TextTable(
                            List.of("STATE", "CLIENT", "HOST", "PID", "PERMITS", "METADATA"),
                            List.of("PID", "PERMITS"));
            lock.holders().forEach(holder -> table.add(row("holds", holder, view.permits())));
            lock.waiters().forEach(waiter -> table.add(row("waits", waiter, view.permits())));
            lines.add("");
            lines.addAll(table.lines());
        }
        return lines;
    }

    private static List<String> row(String state, LockParty party, int totalPermits) {
        return List.of(
                state + LockText.releaseNote(party),
                PrintableText.quoted(party.client().name()),
                PrintableText.quoted(party.client().host()),
                String.valueOf(party.client().pid()),
                party.permits() == totalPermits ? "all" : String.valueOf(party.permits()),
                PrintableText.quoted(party.metadata()));
    }

    private static String seconds(long millis) {
        return "%.1f s".formatted(Math.max(0, millis) / 1_000.0);
    }
}
