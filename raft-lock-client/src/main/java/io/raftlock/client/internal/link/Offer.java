package io.raftlock.client.internal.link;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

/**
 * What a node has last said that it can do for this client.
 *
 * @param term the leader's term
 * @param leader the leader's advertised address, or null if the node has named none
 */
record Offer(Kind kind, long term, @Nullable HostPort leader) {
    static final Offer NONE = new Offer(Kind.NOTHING, 0, null);

    /** In the order of preference. */
    enum Kind {
        LEADS,
        RELAYS,
        NOTHING
    }

    static Offer of(Response.Route route) {
        Kind unlessLeading = route.relays() ? Kind.RELAYS : Kind.NOTHING;
        return new Offer(
                route.leads() ? Kind.LEADS : unlessLeading,
                route.term(),
                HostPort.tryParse(route.leaderAddress()).orElse(null));
    }

    boolean serves() {
        return kind != Kind.NOTHING;
    }
}
