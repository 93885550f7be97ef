package io.raftlock.client.internal.link;

import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

/**
 * What a node has last said that it can do for this client.
 *
 * @param term the leader's term, or 0 if the node is too old to report it
 * @param leader the leader's advertised address, or null if the node has named none
 */
record Offer(Kind kind, long term, @Nullable Address leader) {
    static final Offer UNTRIED = new Offer(Kind.UNTRIED, 0, null);
    static final Offer LEADS = new Offer(Kind.LEADS, 0, null);

    /** In the order of preference. */
    enum Kind {
        LEADS,
        RELAYS,
        /** An older node, which reveals whether it leads only by answering a request. */
        UNTRIED,
        NOTHING
    }

    static Offer of(Response.Route route) {
        Kind unlessLeading = route.relays() ? Kind.RELAYS : Kind.NOTHING;
        return new Offer(
                route.leads() ? Kind.LEADS : unlessLeading,
                route.term(),
                Address.parseReported(route.leaderAddress()).orElse(null));
    }

    boolean mayServe() {
        return kind != Kind.NOTHING;
    }

    boolean serves() {
        return kind == Kind.LEADS || kind == Kind.RELAYS;
    }
}
