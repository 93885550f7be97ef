package io.raftlock.server.simulation;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

/** Watches the connections of one client, at the client's end. */
interface Traffic {
    Traffic IGNORED = new Traffic() {};

    default void opened(SimNetwork.Link link) {}

    default void sent(SimNetwork.Link link, Request request) {}

    default void received(SimNetwork.Link link, Response response) {}

    default void closed(SimNetwork.Link link) {}
}
