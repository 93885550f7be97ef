package io.raftlock.server.api;

import java.util.concurrent.CompletableFuture;

/**
 * A request to an endpoint.
 *
 * @param disconnected completes if the caller disconnects before the response is sent
 */
record Call(HttpCaller caller, Fields fields, CompletableFuture<Boolean> disconnected) {}
