package io.raftlock.server.gateway;

import io.netty.channel.Channel;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.server.log.Leadership;

/** What a gateway needs from its node. Called on the gateway's thread; nothing here blocks. */
public interface GatewayNode {
    /** Returns this node's current view of its role, the term and the leader. */
    Leadership leadership();

    /** Returns the client address of another member, or an empty string if it is unknown. */
    String addressOfOther(String memberId);

    ClientPort clientPort();

    /** Returns the cluster that this node belongs to. */
    ClusterIdentity identity();

    /** In-process access to the client port. */
    interface ClientPort {
        /**
         * Serves the client protocol on the channel.
         *
         * @param address the caller's address
         * @param certificateName the common name of the client certificate, or empty
         */
        void serve(Channel channel, String address, String certificateName);
    }
}
