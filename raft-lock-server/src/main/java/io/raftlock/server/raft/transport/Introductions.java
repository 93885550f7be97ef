package io.raftlock.server.raft.transport;

import org.jspecify.annotations.Nullable;

/**
 * Introduces this node to others, and decides whose messages it accepts. Thread-safe.
 *
 * <p>An introduction is the text with which a node identifies itself. Both ends of a connection
 * send one as their first message. Its content is opaque to the transport.
 */
public interface Introductions {
    /** Sends no introductions and accepts all messages. */
    Introductions NONE =
            new Introductions() {
                @Override
                public String own() {
                    return "";
                }

                @Override
                public @Nullable String checkCaller(String introduction) {
                    return null;
                }

                @Override
                public @Nullable String checkPeer(String introduction) {
                    return null;
                }
            };

    /** Returns the current introduction of this node. */
    String own();

    /**
     * Checks the introduction received on an inbound connection. The transport responds with {@link
     * #own}.
     *
     * @param introduction empty if the other node sent none
     * @return why the requests of this connection are refused, or null if they are accepted
     */
    @Nullable String checkCaller(String introduction);

    /**
     * Checks the introduction that a peer returned on an outbound connection.
     *
     * @param introduction empty if the other node sent none
     * @return why the peer's responses are ignored, or null if they are accepted
     */
    @Nullable String checkPeer(String introduction);
}
