package io.raftlock.server.net;

import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.relay.RelayWire;
import io.raftlock.server.wire.BufferBudget;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Both ends of this node's relay links: those to the other members, and theirs to this node. For
 * use by any thread; guarded by this object.
 */
final class Relays implements RelayHost {
    private final Routes routes;
    private final BufferBudget budget;
    private final int maxStreams;
    private final BiFunction<ClientChannel, Runnable, ClientConnection> connections;
    private final Set<RelayedClients> accepted = new LinkedHashSet<>();
    private long leadingTerm;

    Relays(
            Routes routes,
            BufferBudget budget,
            int maxStreams,
            BiFunction<ClientChannel, Runnable, ClientConnection> connections) {
        this.routes = routes;
        this.budget = budget;
        this.maxStreams = maxStreams;
        this.connections = connections;
    }

    @Override
    public RelayWire.Listener dialed(String memberId, RelayWire wire, boolean isShared) {
        return routes.dialed(memberId, wire, isShared, budget);
    }

    @Override
    public synchronized RelayWire.Listener accepted(RelayWire wire) {
        RelayedClients clients =
                new RelayedClients(wire, budget, maxStreams, connections, this::forget);
        accepted.add(clients);
        clients.lead(leadingTerm);
        clients.link().start();
        return clients.link();
    }

    private synchronized void forget(RelayedClients clients) {
        accepted.remove(clients);
    }

    /** Tells the other members in which term this node leads, or 0 if it does not. */
    synchronized void lead(long term) {
        leadingTerm = term;
        accepted.forEach(clients -> clients.lead(term));
    }
}
