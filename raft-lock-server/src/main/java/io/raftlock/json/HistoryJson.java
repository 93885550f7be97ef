package io.raftlock.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.LongFunction;

/** Renders past holds and the busiest locks as JSON. Times are in RFC 3339, in UTC. */
public final class HistoryJson {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private HistoryJson() {}

    public static ObjectNode page(Response.History page) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("node", page.nodeId()).put("now", time(page.nowMillis()));
        ArrayNode holds = json.putArray("holds");
        page.holds().forEach(hold -> holds.add(hold(hold)));
        ArrayNode gaps = json.putArray("gaps");
        for (HistoryGap gap : page.gaps()) {
            gaps.addObject()
                    .put("kind", gap.kind().word())
                    .put("from", time(gap.fromMillis()))
                    .put("to", time(gap.toMillis()))
                    .put("count", gap.count())
                    .put("message", explain(gap, HistoryJson::format));
        }
        return json.put("cursor", page.isLast() ? null : page.cursor().toString());
    }

    private static ObjectNode hold(HoldRecord hold) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("name", hold.name().value())
                .put("kind", hold.kind().word())
                .put("token", Long.toString(hold.token()))
                .put("lastToken", Long.toString(hold.lastToken()))
                .put("cached", hold.lastToken() > hold.token())
                .put("session", hold.session().value() == 0 ? null : hold.session().toString())
                .set("client", SessionJson.client(hold.client()));
        return json.put("user", emptyToNull(hold.user()))
                .put("metadata", hold.metadata())
                .put("began", time(hold.beganMillis()))
                .put("ended", time(hold.endedMillis()))
                .put("estimated", hold.isEstimated())
                .put("outcome", hold.outcome().word())
                .put("lost", hold.outcome().isLoss())
                .put("forcedBy", emptyToNull(hold.forcedBy()))
                .put("reason", emptyToNull(hold.reason()))
                .put("message", hold.outcomeText());
    }

    /** Describes a gap in the history, with times in the given format. */
    public static String explain(HistoryGap gap, LongFunction<String> timeFormat) {
        String endTime = gap.toMillis() == 0 ? "an unknown time" : timeFormat.apply(gap.toMillis());
        String period =
                gap.fromMillis() == 0
                        ? "before " + endTime
                        : "between " + timeFormat.apply(gap.fromMillis()) + " and " + endTime;
        String deletedSuffix =
                " that ended up to " + endTime + " were deleted, by age or for space.";
        return switch (gap.kind()) {
            case NOT_RECORDED ->
                    "Holds that ended "
                            + period
                            + " may be missing: no node that answered has them.";
            case DELETED_LOST -> "Lost holds" + deletedSuffix;
            case DELETED_LONG -> "Holds of more than a second" + deletedSuffix;
            case DELETED_SHORT -> "Holds of up to a second" + deletedSuffix;
            case DELETED_BUSY -> "Some holds of busy locks and families of locks" + deletedSuffix;
            case DELETED_OFTEN_LOST ->
                    "Some losses of frequently lost locks and families of locks" + deletedSuffix;
            case COUNTED ->
                    String.format(
                            Locale.ROOT,
                            "Across all locks, %,d holds of up to a second ended %s and were only counted; none of them was lost.",
                            gap.count(),
                            period);
            case STILL_HELD -> "The lock has more current holders than are shown.";
        };
    }

    /** Returns the busiest locks, each with its activity in the reported time window. */
    public static ObjectNode busiest(Response.Busiest busiest) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("node", busiest.nodeId()).put("windowMillis", busiest.windowMillis());
        ArrayNode locks = json.putArray("locks");
        busiest.locks()
                .forEach(
                        lock ->
                                locks.addObject()
                                        .put("name", lock.name().value())
                                        .put("grants", lock.grants())
                                        .put("failedTries", lock.failedTries())
                                        .put("waitedMillis", lock.waitedMillis()));
        return json;
    }

    private static @Nullable String time(long epochMillis) {
        return epochMillis == 0 ? null : format(epochMillis);
    }

    private static String format(long epochMillis) {
        return TIME.format(Instant.ofEpochMilli(epochMillis));
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
