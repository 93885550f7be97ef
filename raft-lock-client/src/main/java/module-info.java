/** The raft-lock client. See {@link io.raftlock.client} for an introduction. */
module io.raftlock.client {
    // Types of these modules appear in the exported packages.
    requires transitive io.netty.buffer;
    requires transitive io.netty.transport;
    requires transitive java.sql;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires org.slf4j;
    requires static micrometer.core;
    requires static micrometer.observation;
    requires static org.jspecify;

    exports io.raftlock.client;
    exports io.raftlock.client.guard;
    exports io.raftlock.protocol;
}
