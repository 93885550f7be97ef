package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.ClusterJson;
import io.raftlock.json.LockJson;
import io.raftlock.json.SessionJson;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.metrics.LockAges;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The endpoints that inspect locks and sessions, and end them by force. The caller needs no
 * session.
 */
final class OperatorEndpoints {

    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 1_000;
    private static final long MAX_REVOCATION_GRACE_MILLIS = 3_600_000;
    private static final Pattern SESSION_ID = Pattern.compile("[0-9a-f]{1,16}");

    private final Gateway gateway;
    private final ApiNode node;

    OperatorEndpoints(Gateway gateway, ApiNode node) {
        this.gateway = gateway;
        this.node = node;
    }

    List<Endpoint> all() {
        return List.of(
                Endpoint.get("/v1/validate", this::validate, "name", "token"),
                Endpoint.get("/v1/lock", this::lock, "name"),
                Endpoint.get("/v1/locks", this::locks, "prefix", "cursor", "limit"),
                Endpoint.get("/v1/sessions", this::sessions, "cursor", "limit"),
                Endpoint.get("/v1/session-locks", this::sessionLocks, "id"),
                Endpoint.get("/v1/graph", this::graph, "prefix"),
                Endpoint.get("/v1/oldest-hold", this::oldestHold),
                Endpoint.get("/v1/caller", this::caller),
                Endpoint.post(
                        "/v1/force-release",
                        this::forceRelease,
                        "name",
                        "token",
                        "sessionId",
                        "graceMillis",
                        "reason"),
                Endpoint.post("/v1/end-session", this::endSession, "id", "graceMillis", "reason"));
    }

    /** Builds a request from the caller's admin secret, which may be empty, and sends it. */
    private CompletableFuture<Response> ask(Call call, Function<String, Request> requestForSecret) {
        return gateway.ask(call.caller(), requestForSecret.apply(call.caller().adminSecret()));
    }

    private CompletableFuture<ObjectNode> validate(Call call) {
        long token = call.fields().token();
        return ask(call, secret -> new Request.InspectLock(secret, call.fields().name()))
                .thenApply(
                        answer ->
                                answer instanceof Response.LockDetails lock
                                        ? tokenStatus(token, lock)
                                        : "stale")
                .thenApply(
                        status ->
                                Replies.object()
                                        .put("valid", status.equals("current"))
                                        .put("status", status));
    }

    /**
     * Returns "current" if the token belongs to a holder of the lock, "stale" if it is taken to be
     * from an earlier hold, and otherwise "unknown".
     */
    private static String tokenStatus(long token, Response.LockDetails lock) {
        if (lock.isCurrent(token)) {
            return "current";
        }
        return lock.isStale(token) ? "stale" : "unknown";
    }

    private CompletableFuture<ObjectNode> lock(Call call) {
        LockName name = call.fields().name();
        return ask(call, secret -> new Request.InspectLock(secret, name))
                .thenApply(
                        answer ->
                                answer instanceof Response.LockDetails lock
                                        ? LockJson.lock(name, lock)
                                        : LockJson.free(name));
    }

    private CompletableFuture<ObjectNode> locks(Call call) {
        String prefix = call.fields().text("prefix", "");
        String cursor = call.fields().text("cursor", "");
        return ask(call, secret -> new Request.ListLocks(secret, prefix, cursor, limit(call)))
                .thenApply(page -> LockJson.page((Response.Locks) page));
    }

    private CompletableFuture<ObjectNode> sessions(Call call) {
        String cursor = call.fields().text("cursor", "");
        return ask(call, secret -> new Request.ListSessions(secret, cursor, limit(call)))
                .thenApply(page -> SessionJson.page((Response.Sessions) page));
    }

    private CompletableFuture<ObjectNode> sessionLocks(Call call) {
        SessionId id = sessionId(call, "id");
        return ask(call, secret -> new Request.ListLocksOfSession(secret, id))
                .thenApply(locks -> LockJson.graph((Response.Waits) locks));
    }

    private static int limit(Call call) {
        return (int) call.fields().number("limit", 1, MAX_PAGE_SIZE, DEFAULT_PAGE_SIZE);
    }

    private CompletableFuture<ObjectNode> graph(Call call) {
        String prefix = call.fields().text("prefix", "");
        return ask(call, secret -> new Request.DescribeWaits(secret, prefix))
                .thenApply(waits -> LockJson.graph((Response.Waits) waits));
    }

    private CompletableFuture<ObjectNode> oldestHold(Call call) {
        String name = node.lockAges().map(LockAges::oldestLock).orElse("");
        return userOf(call)
                .thenApply(
                        user ->
                                !name.isEmpty()
                                        && user.rights().stream()
                                                .anyMatch(
                                                        right ->
                                                                right.allows(
                                                                        Right.Action.INSPECT,
                                                                        name)))
                .thenApply(isVisible -> Replies.object().put("name", isVisible ? name : null));
    }

    private CompletableFuture<Response.User> userOf(Call call) {
        return ask(call, Request.DescribeCaller::new)
                .thenApply(answer -> ((Response.Users) answer).users().get(0));
    }

    private CompletableFuture<ObjectNode> caller(Call call) {
        return userOf(call)
                .thenApply(
                        user ->
                                Replies.object()
                                        .put("name", user.name())
                                        .set("rights", ClusterJson.rights(user.rights())));
    }

    private CompletableFuture<ObjectNode> forceRelease(Call call) {
        LockName name = call.fields().name();
        long token = call.fields().token();
        long graceMillis = graceMillis(call);
        String reason = call.fields().text("reason", "");
        SessionId session =
                call.fields().has("sessionId")
                        ? sessionId(call, "sessionId")
                        : Request.ForceRelease.ANY_SESSION;
        Request.ForceRelease release =
                new Request.ForceRelease(
                        call.caller().adminSecret(), name, token, graceMillis, reason, session);
        return gateway.ask(call.caller(), release)
                // Before log format 9, the cluster cannot wait for the holder.
                .exceptionallyCompose(
                        failure ->
                                graceMillis == Request.ForceRelease.UNTIL_HEARD
                                                && ApiError.of(failure).is(ErrorCode.MALFORMED)
                                        ? gateway.ask(call.caller(), release.withoutGrace())
                                        : CompletableFuture.failedFuture(failure))
                .thenCompose(
                        done ->
                                ask(call, secret -> new Request.InspectLock(secret, name))
                                        // The release has taken effect, even if this question
                                        // fails.
                                        .handle(
                                                (lock, failure) ->
                                                        Replies.object()
                                                                .put(
                                                                        "leftMillis",
                                                                        failure == null
                                                                                ? leftMillis(
                                                                                        lock, token,
                                                                                        session)
                                                                                : null)));
    }

    /**
     * Returns the time until the hold ends at the latest: 0 if it has ended, and null if it has no
     * deadline or may be among the holders that the answer leaves out.
     */
    private static @Nullable Long leftMillis(Response answer, long token, SessionId session) {
        if (!(answer instanceof Response.LockDetails lock)) {
            return 0L;
        }
        for (LockParty holder : lock.holders()) {
            if (holder.token() <= token
                    && token <= holder.lastToken()
                    && (session.equals(Request.ForceRelease.ANY_SESSION)
                            || session.equals(holder.session()))) {
                return LockJson.leftMillis(holder.untilMillis(), lock.clockMillis());
            }
        }
        return lock.holderCount() > lock.holders().size() ? null : Long.valueOf(0);
    }

    private CompletableFuture<ObjectNode> endSession(Call call) {
        SessionId id = sessionId(call, "id");
        String reason = call.fields().text("reason", "");
        long graceMillis = graceMillis(call);
        return ask(call, secret -> new Request.EndSession(secret, id, reason, graceMillis))
                .thenApply(done -> Replies.object());
    }

    private static long graceMillis(Call call) {
        return call.fields()
                .number(
                        "graceMillis",
                        0,
                        MAX_REVOCATION_GRACE_MILLIS,
                        Request.ForceRelease.UNTIL_HEARD);
    }

    private static SessionId sessionId(Call call, String field) {
        String digits =
                call.fields()
                        .matching(
                                field,
                                SESSION_ID,
                                "the id of a session, as listed by /v1/sessions");
        return new SessionId(HexFormat.fromHexDigitsToLong(digits));
    }
}
