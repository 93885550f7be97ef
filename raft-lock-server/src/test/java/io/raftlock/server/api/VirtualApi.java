package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.gateway.GatewayPlatform;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The HTTP API's sessions and locks, without HTTP and on any platform. */
public final class VirtualApi {
    private static final HttpCaller CALLER = new HttpCaller("host", "", null, "");

    private final List<Endpoint> endpoints = new ArrayList<>();

    /**
     * @param capacity in links to the leader, and in waits
     */
    public VirtualApi(GatewayPlatform platform, int capacity) {
        Gateway gateway = new Gateway(platform, caller -> true, capacity);
        endpoints.addAll(new SessionEndpoints(gateway).all());
        endpoints.addAll(new LockEndpoints(gateway, capacity).all());
    }

    /** Returns the response, which has the field "code" if it is an error. */
    public CompletableFuture<ObjectNode> post(
            String operation, ObjectNode body, CompletableFuture<Boolean> hungUp) {
        Endpoint endpoint =
                endpoints.stream()
                        .filter(each -> each.path().equals("/v1/" + operation))
                        .findAny()
                        .orElseThrow();
        Fields fields =
                Fields.ofBody(body.toString().getBytes(StandardCharsets.UTF_8), endpoint.fields());
        return CompletableFuture.completedFuture(new Call(CALLER, fields, hungUp))
                .thenCompose(endpoint.handler()::serve)
                .exceptionally(
                        failure ->
                                Replies.object()
                                        .put("code", ((ApiError) failure.getCause()).code()));
    }

    public static SessionId idOf(String session) {
        return SessionKey.parse(session).id();
    }
}
