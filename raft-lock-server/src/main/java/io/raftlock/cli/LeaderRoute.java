package io.raftlock.cli;

import io.raftlock.connection.Connection;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes sure that only the leader answers on a connection: the node itself, or the leader to which
 * it relays. Owned by the connection's event loop.
 */
final class LeaderRoute {
    private Runnable onRelayEnd = () -> {};
    private boolean isRelayed;

    /** Handles a push on the connection. */
    void pushed(Response push) {
        if (push instanceof Response.NotLeader) {
            onRelayEnd.run();
        }
    }

    /**
     * Returns empty once the connection leads to the leader, and otherwise the answer to give in
     * place of sending a request. A node that is too old to report its route must be asked.
     *
     * @param leadsDirectly finds out whether the leader answers at this address of its own, which
     *     is better than a relay
     */
    CompletableFuture<Optional<Response>> open(
            Connection connection, Function<String, CompletableFuture<Boolean>> leadsDirectly) {
        Response.Route route = connection.route();
        if (isRelayed || route == null || route.leads()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<Response>> redirect =
                CompletableFuture.completedFuture(
                        Optional.of(new Response.NotLeader(route.leaderAddress())));
        if (!route.relays()) {
            return redirect;
        }
        return leadsDirectly
                .apply(route.leaderAddress())
                .thenCompose(isDirect -> isDirect ? redirect : relay(connection, route.term()));
    }

    private CompletableFuture<Optional<Response>> relay(Connection connection, long term) {
        // After its relay has ended, the node would answer some requests by itself.
        onRelayEnd = () -> connection.close(new IOException("has lost contact with the leader"));
        return connection
                .ask(new Request.Relay(term, /* move= */ 0))
                .thenApply(
                        answer -> {
                            isRelayed = answer instanceof Response.Done;
                            return isRelayed ? Optional.empty() : Optional.of(answer);
                        });
    }
}
