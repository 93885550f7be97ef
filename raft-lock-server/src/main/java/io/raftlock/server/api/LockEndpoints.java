package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Acquires, extends and releases locks. Owned by the API's thread. */
final class LockEndpoints {
    /**
     * The longest wait of one request. Waits are bounded because they keep the session alive, even
     * if the caller has silently disappeared.
     */
    private static final long MAX_WAIT_MILLIS = 300_000;

    private static final List<String> MODES = List.of("mutex", "read", "write", "semaphore");
    private static final Pattern MODE = Pattern.compile(String.join("|", MODES));

    private final Gateway gateway;
    private final int maxWaitingAcquires;
    private int waitingAcquires;

    LockEndpoints(Gateway gateway, int maxWaitingAcquires) {
        this.gateway = gateway;
        this.maxWaitingAcquires = maxWaitingAcquires;
    }

    List<Endpoint> all() {
        return List.of(
                Endpoint.post(
                        "/v1/acquire",
                        this::acquire,
                        "session",
                        "requestId",
                        "name",
                        "waitMillis",
                        "keepPlace",
                        "maxHoldMillis",
                        "metadata",
                        "mode",
                        "permits",
                        "limit"),
                Endpoint.post(
                        "/v1/cancel",
                        this::cancel,
                        "session",
                        "requestId",
                        "acquireId",
                        "name",
                        "mode"),
                Endpoint.post(
                        "/v1/extend", this::extend, "session", "requestId", "hold", "holdMillis"),
                Endpoint.post("/v1/release", this::release, "session", "requestId", "hold"));
    }

    private CompletableFuture<ObjectNode> acquire(Call call) {
        Fields fields = call.fields();
        SessionKey session = fields.session();
        RequestNumber number = RequestNumber.ofAcquire(fields, "requestId", modeName(fields));
        LockRequest lock =
                new LockRequest(
                        fields.name(),
                        number.value(),
                        fields.number("maxHoldMillis", 0, ProtocolLimits.MAX_HOLD_MILLIS, 0),
                        fields.text("metadata", ""),
                        mode(fields));
        long waitMillis = fields.number("waitMillis", 0, MAX_WAIT_MILLIS, 0);
        Acquisition acquisition =
                new Acquisition(gateway, call, session, number, lock, fields.flag("keepPlace"));
        if (waitMillis == 0) {
            return acquisition.run(0);
        }
        if (waitingAcquires >= maxWaitingAcquires || !gateway.hasRoomToWait(session)) {
            throw new ApiError(
                    ErrorCode.BUSY,
                    "%s acquires are waiting at this node, which is its limit: try again, or use another node"
                            .formatted(waitingAcquires));
        }
        waitingAcquires++;
        return acquisition.run(waitMillis).whenComplete((grant, failure) -> waitingAcquires--);
    }

    private static String modeName(Fields fields) {
        return fields.has("mode")
                ? fields.matching("mode", MODE, "mutex, read, write or semaphore")
                : "mutex";
    }

    private static LockMode mode(Fields fields) {
        String mode = modeName(fields);
        if (mode.equals("semaphore")) {
            int limit = (int) fields.number("limit", 1, LockMode.MAX_PERMITS);
            return LockMode.semaphore(
                    (int) fields.number("permits", 1, LockMode.MAX_PERMITS, 1), limit);
        }
        if (fields.has("permits") || fields.has("limit")) {
            throw Fields.invalidField("mode", "semaphore if permits or a limit are given");
        }
        return switch (mode) {
            case "read" -> LockMode.READ;
            case "write" -> LockMode.WRITE;
            default -> LockMode.MUTEX;
        };
    }

    private CompletableFuture<ObjectNode> cancel(Call call) {
        // Only validates the field: the cancellation tries every mode.
        modeName(call.fields());
        return new Cancellation(gateway, call, MODES).run().thenApply(done -> Replies.object());
    }

    private CompletableFuture<ObjectNode> extend(Call call) {
        SessionKey session = call.fields().session();
        HoldKey hold = HoldKey.parse(call.fields().text("hold"));
        long holdMillis = call.fields().number("holdMillis", 1, ProtocolLimits.MAX_HOLD_MILLIS);
        RequestNumber number =
                RequestNumber.of(
                        call.fields(), "requestId", "extend " + hold.text() + " " + holdMillis);
        Request request =
                new Request.ExtendHold(
                        session.id(),
                        number.value(),
                        number.answeredUpTo(),
                        hold.name(),
                        hold.number(),
                        hold.token(),
                        holdMillis);
        return gateway.ask(call.caller(), session, request)
                .thenCompose(extended -> readCurrentHold(call.caller(), session, hold));
    }

    /**
     * Reads the hold's current state. The response to the extension is not enough: a retry gets the
     * original response, and the hold may have changed since.
     */
    private CompletableFuture<ObjectNode> readCurrentHold(
            HttpCaller caller, SessionKey session, HoldKey hold) {
        return gateway.keepAlive(caller, session, List.of(hold.number()))
                .exceptionallyCompose(ApiError::failAsUnknown)
                .thenApply(hold::jsonIfHeld)
                .thenApply(
                        json ->
                                json.orElseThrow(
                                        () ->
                                                new ApiError(
                                                        ErrorCode.NOT_HOLDER,
                                                        "the hold has ended")));
    }

    private CompletableFuture<ObjectNode> release(Call call) {
        SessionKey session = call.fields().session();
        HoldKey hold = HoldKey.parse(call.fields().text("hold"));
        RequestNumber number =
                RequestNumber.of(call.fields(), "requestId", "release " + hold.text());
        Request request =
                new Request.Release(
                        session.id(),
                        number.value(),
                        number.answeredUpTo(),
                        hold.name(),
                        hold.number(),
                        hold.token());
        return gateway.ask(call.caller(), session, request).thenApply(released -> Replies.object());
    }
}
