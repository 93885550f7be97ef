package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.api.VirtualApi;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.wire.HttpNumbers;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A caller of the HTTP API that changes nodes, hangs up, and does not always repeat its request.
 */
final class HttpUser extends GatewayUser {
    private static final Set<String> UNDECIDED =
            Set.of("HUNG_UP", "STILL_WAITING", "OUTCOME_UNKNOWN", "NO_LEADER", "BUSY");

    private String session = "";
    private SessionId sessionId;
    private long lastId;

    HttpUser(SimGateways gateways, GatewayUser.Habits habits) {
        super(gateways, habits);
    }

    @Override
    void next() {
        if (session.isEmpty()) {
            post(
                    "open-session",
                    JsonNodeFactory.instance.objectNode().put("ttlMillis", 8_000),
                    PATIENT_MILLIS,
                    this::opened);
        } else {
            acquire(
                    numbered()
                            .put("name", habits.locks().get().get(0).value())
                            .put("metadata", world.nextCall())
                            .put(
                                    "waitMillis",
                                    world.isPunctual()
                                            ? 10_000
                                            : (int) world.chance.oneOf(List.of(0, 50, 2_000)))
                            .put("keepPlace", world.chance.percent(30)));
        }
    }

    private void opened(ObjectNode response) {
        if (response.has("session")) {
            session = response.get("session").asText();
            sessionId = VirtualApi.idOf(session);
        }
        soon(this::next);
    }

    private ObjectNode numbered() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("session", session)
                .put("requestId", ++lastId);
    }

    private void acquire(ObjectNode request) {
        post(
                "acquire",
                request,
                habits.timeoutMillis().getAsLong(),
                response -> {
                    if (response.has("hold")) {
                        work(request, response);
                    } else if (isUndecided(response)
                            && world.chance.percent(habits.repeatPercent())) {
                        world.count(Feature.HTTP_REPEAT);
                        soon(() -> acquire(request));
                    } else {
                        long number =
                                HttpNumbers.ofAcquire(
                                        request.get("requestId").asLong(),
                                        "mutex",
                                        nameIn(request));
                        require(
                                !response.get("code").asText().equals("NOT_AVAILABLE")
                                        || !world.history.holds(sessionId, number),
                                "%s is refused, and holds its lock",
                                request);
                        soon(this::next);
                    }
                });
    }

    private void work(ObjectNode request, ObjectNode hold) {
        Grant grant =
                world.history.grantOf(
                        sessionId,
                        List.of(nameIn(request)),
                        request.get("metadata").asText(),
                        hold.get("token").asLong());
        require(grant != null, "the log has not granted %s", hold);
        world.count(Feature.HTTP_GRANT);
        habits.worked().run();
        soon(
                () -> {
                    require(
                            world.history.isHeld(grant.claim(), grant.token())
                                    || world.history.isEnded(sessionId)
                                    || world.history.recalls(sessionId).isForced(grant.claim()),
                            "%s was cancelled after its caller had collected it",
                            hold);
                    release(releaseOf(hold), this::next);
                });
    }

    private ObjectNode releaseOf(ObjectNode hold) {
        return numbered().put("hold", hold.get("hold").asText());
    }

    private void release(ObjectNode request, Runnable then) {
        post(
                "release",
                request,
                PATIENT_MILLIS,
                response -> soon(isUndecided(response) ? () -> release(request, then) : then));
    }

    private void post(
            String operation, ObjectNode request, long timeoutMillis, Consumer<ObjectNode> then) {
        gateways.<ObjectNode>call(
                timeoutMillis,
                (gateway, hungUp) ->
                        gateway.http
                                .post(operation, request, hungUp)
                                .thenApply(
                                        response -> {
                                            if (hungUp.isDone()
                                                    && response.has("hold")
                                                    && habits.repeatPercent() == 0) {
                                                // Only its caller can end a grant that was on its
                                                // way when it hung up.
                                                release(releaseOf(response), () -> {});
                                            }
                                            return response;
                                        }),
                reply -> {
                    ObjectNode response = reply.orElseGet(this::hungUp);
                    if (response.path("code").asText().equals("SESSION_EXPIRED")) {
                        session = "";
                    }
                    then.accept(response);
                });
    }

    private ObjectNode hungUp() {
        world.count(Feature.HTTP_HANG_UP);
        return JsonNodeFactory.instance.objectNode().put("code", "HUNG_UP");
    }

    private static LockName nameIn(ObjectNode request) {
        return new LockName(request.get("name").asText());
    }

    private static boolean isUndecided(ObjectNode response) {
        return UNDECIDED.contains(response.path("code").asText());
    }
}
