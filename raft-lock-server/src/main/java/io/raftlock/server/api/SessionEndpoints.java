package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.wire.HttpNumbers;

import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Opens sessions, keeps them alive and closes them. */
final class SessionEndpoints {
    private static final long DEFAULT_TTL_MILLIS = 30_000;

    private static final int LARGE_KEEP_ALIVE_BYTES = 64 << 10;
    static final int MAX_LARGE_KEEP_ALIVES = 32;
    private static final Pattern SECRET = Pattern.compile("[0-9a-f]{32}");

    private final Gateway gateway;
    private final SecureRandom random = new SecureRandom();

    /**
     * The number of large keep-alives that await the leader's response. It is limited because their
     * callers have not been authenticated yet.
     */
    private int largeKeepAlives;

    SessionEndpoints(Gateway gateway) {
        this.gateway = gateway;
    }

    List<Endpoint> all() {
        return List.of(
                Endpoint.post(
                        "/v1/open-session",
                        this::open,
                        "ttlMillis",
                        "client",
                        "host",
                        "pid",
                        "secret"),
                Endpoint.post("/v1/keep-alive", this::keepAlive, "session", "holds"),
                Endpoint.post("/v1/close-session", this::close, "session"));
    }

    private CompletableFuture<ObjectNode> open(Call call) {
        Fields fields = call.fields();
        SessionSecret secret =
                fields.has("secret")
                        ? SessionKey.secret(
                                fields.matching(
                                        "secret",
                                        SECRET,
                                        "32 random hexadecimal digits in lower case"))
                        : new SessionSecret(random.nextLong(), random.nextLong());
        long ttlMillis =
                fields.number(
                        "ttlMillis",
                        ProtocolLimits.MIN_SESSION_TTL_MILLIS,
                        ProtocolLimits.MAX_SESSION_TTL_MILLIS,
                        DEFAULT_TTL_MILLIS);
        ClientMetadata client =
                new ClientMetadata(
                        fields.text("client", "http"),
                        fields.text("host", call.caller().host()),
                        fields.number("pid", 0, Long.MAX_VALUE, 0));
        return gateway.ask(call.caller(), new Request.OpenSession(secret, ttlMillis, client))
                .thenApply(answer -> sessionJson((Response.SessionOpened) answer, secret));
    }

    private static ObjectNode sessionJson(Response.SessionOpened opened, SessionSecret secret) {
        return Replies.object()
                .put("session", new SessionKey(opened.session(), secret, opened.ttlMillis()).text())
                .put("id", opened.session().toString())
                .put("ttlMillis", opened.ttlMillis());
    }

    private CompletableFuture<ObjectNode> keepAlive(Call call) {
        List<String> encodedHolds =
                call.fields().texts("holds", HttpNumbers.MAX_HOLDS_PER_KEEP_ALIVE);
        List<HoldKey> holds = encodedHolds.stream().map(HoldKey::parse).toList();
        SessionKey session = call.fields().session();
        if (encodedHolds.stream().mapToInt(String::length).sum() <= LARGE_KEEP_ALIVE_BYTES) {
            return keepAlive(call.caller(), session, holds);
        }
        if (largeKeepAlives >= MAX_LARGE_KEEP_ALIVES) {
            throw new ApiError(
                    ErrorCode.BUSY,
                    "this node is serving too many large keep-alives: try again, or use another node");
        }
        largeKeepAlives++;
        return keepAlive(call.caller(), session, holds)
                .whenComplete((answer, failure) -> largeKeepAlives--);
    }

    private CompletableFuture<ObjectNode> keepAlive(
            HttpCaller caller, SessionKey session, List<HoldKey> holds) {
        List<Long> numbers = holds.stream().map(HoldKey::number).toList();
        return gateway.keepAlive(caller, session, numbers)
                .thenApply(keptAlive -> keepAliveJson(holds, keptAlive));
    }

    private static ObjectNode keepAliveJson(List<HoldKey> holds, Response.KeptAlive keptAlive) {
        ObjectNode json = Replies.object();
        ArrayNode held = json.putArray("held");
        ArrayNode lost = json.putArray("lost");
        holds.forEach(
                hold ->
                        hold.jsonIfHeld(keptAlive)
                                .ifPresentOrElse(held::add, () -> lost.add(hold.text())));
        return json;
    }

    private CompletableFuture<ObjectNode> close(Call call) {
        SessionKey session = call.fields().session();
        return gateway.ask(call.caller(), new Request.CloseSession(session.id(), session.secret()))
                .thenApply(closed -> Replies.object());
    }
}
