package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.HistoryJson;
import io.raftlock.protocol.HistoryPages;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockActivity;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.gateway.Connector;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** The endpoints that report past holds and the busiest locks. Owned by the API's thread. */
final class HistoryEndpoints {
    private static final int DEFAULT_HOLDS = 100;
    private static final int MAX_HOLDS = 1_000;
    private static final int DEFAULT_LOCKS = 10;
    private static final int MAX_LOCKS = 100;
    private static final Pattern BOOLEAN = Pattern.compile("true|false");

    private final Gateway gateway;
    private final Connector connector;

    HistoryEndpoints(Gateway gateway, Connector connector) {
        this.gateway = gateway;
        this.connector = connector;
    }

    List<Endpoint> all() {
        return List.of(
                Endpoint.get(
                        "/v1/history",
                        this::history,
                        "name",
                        "prefix",
                        "since",
                        "until",
                        "client",
                        "token",
                        "lost",
                        "cursor",
                        "limit"),
                Endpoint.get("/v1/top", this::top, "by", "families", "prefix", "limit"));
    }

    private CompletableFuture<ObjectNode> history(Call call) {
        Fields fields = call.fields();
        Request.ReadHistory request =
                new Request.ReadHistory(
                        call.caller().adminSecret(),
                        query(fields),
                        cursor(fields),
                        (int) fields.number("limit", 1, MAX_HOLDS, DEFAULT_HOLDS),
                        /* mayFollowerAnswer= */ false);
        return gateway.ask(call.caller(), request)
                .thenCompose(
                        page ->
                                fillGapsFromOtherNodes(
                                        (Response.History) page, call.caller(), request))
                .thenApply(HistoryJson::page);
    }

    /**
     * Merges other nodes' records into the leader's page, if the page covers a period that the
     * leader did not record.
     */
    private CompletableFuture<Response.History> fillGapsFromOtherNodes(
            Response.History page, HttpCaller caller, Request.ReadHistory request) {
        int maxHolds = request.most();
        CompletableFuture<Response.History> result = CompletableFuture.completedFuture(page);
        for (String address : HistoryPages.nodesToAsk(page)) {
            result =
                    result.thenCombine(
                            connector.askMember(address, caller, request.forFollower()),
                            (mergedPage, otherPage) ->
                                    HistoryPages.complete(mergedPage, otherPage, maxHolds));
        }
        return result;
    }

    private static HistoryQuery query(Fields fields) {
        if (fields.has("name") && fields.has("prefix")) {
            throw ApiError.malformed("found \"name\" and \"prefix\", expected at most one of them");
        }
        long sinceMillis = time(fields, "since");
        long untilMillis = time(fields, "until");
        if (untilMillis != 0 && untilMillis < sinceMillis) {
            throw Fields.invalidField("until", "no earlier than \"since\"");
        }
        return new HistoryQuery(
                fields.has("name") ? fields.name().value() : fields.text("prefix", ""),
                /* isPrefix= */ !fields.has("name"),
                sinceMillis,
                untilMillis,
                fields.text("client", ""),
                fields.has("token") ? fields.token() : 0,
                flag(fields, "lost"));
    }

    private static boolean flag(Fields fields, String field) {
        return fields.has(field)
                && Boolean.parseBoolean(fields.matching(field, BOOLEAN, "true or false"));
    }

    /** Returns a time field in epoch milliseconds, or 0 if the field is missing. */
    private static long time(Fields fields, String field) {
        if (!fields.has(field)) {
            return 0;
        }
        try {
            // In a query string, an unescaped plus sign arrives as a space.
            String text = fields.text(field).replace(' ', '+');
            return Math.max(1, OffsetDateTime.parse(text).toInstant().toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException invalid) {
            throw Fields.invalidField(field, "a time with its zone, such as 2026-12-30T03:12:00Z");
        }
    }

    /** Returns where the page starts. The first page starts at the holds that have not ended. */
    private static HoldRecord.Id cursor(Fields fields) {
        String cursor = fields.text("cursor", "");
        try {
            return cursor.isEmpty() ? HoldRecord.Id.OPEN : HoldRecord.Id.parse(cursor);
        } catch (IllegalArgumentException invalid) {
            throw Fields.invalidField("cursor", "the cursor of the previous page");
        }
    }

    private CompletableFuture<ObjectNode> top(Call call) {
        Fields fields = call.fields();
        String measureName = fields.text("by", LockActivity.Measure.GRANTS.word());
        LockActivity.Measure sortMeasure =
                Arrays.stream(LockActivity.Measure.values())
                        .filter(measure -> measure.word().equals(measureName))
                        .findFirst()
                        .orElseThrow(
                                () -> Fields.invalidField("by", "grants, failed-tries or waiting"));
        Request.ListBusiest selection =
                new Request.ListBusiest(
                        call.caller().adminSecret(),
                        fields.text("prefix", ""),
                        sortMeasure,
                        (int) fields.number("limit", 1, MAX_LOCKS, DEFAULT_LOCKS));
        Request request =
                flag(fields, "families") ? new Request.ListBusiestFamilies(selection) : selection;
        return gateway.ask(call.caller(), request)
                .thenApply(busiest -> HistoryJson.busiest((Response.Busiest) busiest));
    }
}
