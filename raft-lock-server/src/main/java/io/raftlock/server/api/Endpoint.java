package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.netty.handler.codec.http.HttpMethod;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An operation of the API, as {@code openapi.yaml} describes it.
 *
 * @param fields the fields allowed in its body or query
 */
record Endpoint(HttpMethod method, String path, Handler handler, List<String> fields) {
    /** Serves a call. An {@link ApiError} may be thrown directly or through the returned future. */
    interface Handler {
        CompletableFuture<ObjectNode> serve(Call call);
    }

    static Endpoint get(String path, Handler handler, String... parameters) {
        return new Endpoint(HttpMethod.GET, path, handler, List.of(parameters));
    }

    static Endpoint post(String path, Handler handler, String... fields) {
        return new Endpoint(HttpMethod.POST, path, handler, List.of(fields));
    }
}
