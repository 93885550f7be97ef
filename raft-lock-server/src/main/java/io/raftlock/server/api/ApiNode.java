package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.raftlock.protocol.Response;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.Activity;

import java.util.concurrent.CompletableFuture;

/** What the API needs of its node. Called on the API's thread; nothing here blocks. */
public interface ApiNode {
    Leadership leadership();

    /** Returns the client address of another member, or an empty text if it is unknown. */
    String addressOfOther(String memberId);

    /** Returns the id of the cluster, and which of its members this node reaches. */
    CompletableFuture<Response.ClusterView> cluster();

    /** Returns what the node has measured since that time of day. */
    Activity activity(long afterMillis);

    ClientPort clientPort();

    /** The client port, from within the process. */
    interface ClientPort {
        /**
         * Serves the client protocol on the channel.
         *
         * @param address of the caller
         * @param certificateName common name in the certificate that the caller has shown, or empty
         */
        void serve(Channel channel, String address, String certificateName);
    }
}
