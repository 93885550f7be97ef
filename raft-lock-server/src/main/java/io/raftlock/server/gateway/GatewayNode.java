package io.raftlock.server.gateway;

import io.netty.channel.Channel;
import io.raftlock.server.log.Leadership;

/** What a gateway needs of its node. Called on the gateway's thread; nothing here blocks. */
public interface GatewayNode {
    Leadership leadership();

    /** Returns the client address of another member, or an empty text if it is unknown. */
    String addressOfOther(String memberId);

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
