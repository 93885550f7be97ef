package io.raftlock.cli;

import io.raftlock.json.HistoryJson;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.PrintableText;
import io.raftlock.server.history.LossLog;

import java.util.ArrayList;
import java.util.List;

/**
 * Renders past holds as a table, oldest first, followed by notes on the time zone and on holds that
 * the table may not include.
 */
record HistoryText(HistoryQuery query, TimeText times) {
    private static final String ESTIMATE_MARKER = "~";

    List<String> lines(Response.History history) {
        List<String> lines = new ArrayList<>();
        if (history.holds().isEmpty()) {
            lines.add("no holds found");
        } else {
            lines.addAll(table(history));
        }
        lines.add("");
        if (query.sinceMillis() != 0 || query.untilMillis() != 0) {
            lines.add(
                    "Searched from %s to %s."
                            .formatted(
                                    bound(query.sinceMillis(), "the start"),
                                    bound(query.untilMillis(), "now")));
        }
        lines.add(
                "Times are in %s.%s"
                        .formatted(
                                times.now().getZone(),
                                history.holds().stream().anyMatch(HoldRecord::isEstimated)
                                        ? " Those with " + ESTIMATE_MARKER + " are estimates."
                                        : ""));
        if (!history.isLast()) {
            lines.add("There may be older holds: raise --limit, or give --until.");
        }
        if (query.isPrefix() && query.token() == 0 && !query.isLostOnly()) {
            lines.add("Current holders are shown only for a NAME; see raft-lock locks.");
        }
        history.gaps().forEach(gap -> lines.add(HistoryJson.explain(gap, times::format)));
        return lines;
    }

    private String bound(long epochMillis, String ifNone) {
        return epochMillis == 0 ? ifNone : times.formatWithOffset(epochMillis);
    }

    private List<String> table(Response.History history) {
        List<String> header =
                List.of("LOCK", "TOKEN", "BEGAN", "ENDED", "HELD", "OUTCOME", "HOLDER");
        // Omit the LOCK column if the query names a single lock.
        int firstColumn = query.isPrefix() ? 0 : 1;
        TextTable table =
                new TextTable(header.subList(firstColumn, header.size()), List.of("HELD"));
        for (int index = history.holds().size() - 1; index >= 0; index--) {
            table.add(row(history.holds().get(index), history).subList(firstColumn, header.size()));
        }
        return table.lines();
    }

    private List<String> row(HoldRecord hold, Response.History history) {
        long endMillis =
                hold.outcome() == HoldRecord.Outcome.HELD
                        ? history.nowMillis()
                        : hold.endedMillis();
        return List.of(
                LockText.name(hold.name()),
                hold.token() + (hold.lastToken() > hold.token() ? ".." + hold.lastToken() : ""),
                time(hold, hold.beganMillis()),
                time(hold, hold.endedMillis()),
                hold.beganMillis() == 0 ? LockText.NONE : duration(endMillis - hold.beganMillis()),
                (hold.outcome().isLoss() ? "LOST, " : "") + hold.outcomeText(),
                holder(hold)
                        + (hold.forcedBy().isEmpty() && hold.reason().isEmpty()
                                ? ""
                                : "; " + LossLog.cause(hold)));
    }

    private static String duration(long millis) {
        return millis < 1_000 ? Math.max(0, millis) + "ms" : LockText.duration(millis);
    }

    private String time(HoldRecord hold, long epochMillis) {
        return epochMillis == 0
                ? LockText.NONE
                : (hold.isEstimated() ? ESTIMATE_MARKER : "") + times.format(epochMillis);
    }

    private static String holder(HoldRecord hold) {
        String client = PrintableText.quoted(hold.client().name());
        String process = LockText.client(hold.client()) + " (session " + hold.session() + ")";
        String holder =
                switch (hold.kind()) {
                    case MUTEX -> process + (hold.lastToken() > hold.token() ? ", cached" : "");
                    case READ, WRITE, SEMAPHORE -> process + ", " + hold.kind().word();
                    case KEY -> "a Redis key of " + client;
                    case RESERVATION -> "a reservation of " + client;
                };
        boolean hasMetadata = !hold.metadata().isEmpty() && hold.kind() != HoldRecord.Kind.KEY;
        return holder
                + (hold.user().isEmpty() ? "" : ", user " + PrintableText.quoted(hold.user()))
                + (hasMetadata ? ", metadata " + PrintableText.quoted(hold.metadata()) : "");
    }
}
