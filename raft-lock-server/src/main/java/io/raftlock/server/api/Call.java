package io.raftlock.server.api;

import java.util.concurrent.CompletableFuture;

/**
 * A request to an endpoint.
 *
 * @param abandoned completes if the caller hangs up before it has the answer
 */
record Call(HttpCaller caller, Fields fields, CompletableFuture<Boolean> abandoned) {}
