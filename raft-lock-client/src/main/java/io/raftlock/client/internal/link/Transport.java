package io.raftlock.client.internal.link;

import io.raftlock.connection.FrameChannel;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.RequestFrame;

import org.jspecify.annotations.Nullable;

/** Opens connections to nodes. All calls and events are on the client's loop. */
public interface Transport {

    /** Starts to connect. The listener is never called before this method returns. */
    Connection connect(HostPort address, Listener listener);

    /** Discards all work in progress after an internal failure of the client. */
    default void reset() {}

    /** One connection, established or not. */
    interface Connection {
        /** Queues a frame; frames queued in one turn of the loop are sent together. */
        void send(RequestFrame frame);

        /** Closes the connection without telling the listener. */
        void close();

        /** Closes the connection after a failure of the client, even if the I/O thread has died. */
        default void abort() {
            close();
        }

        /** Returns the exception that closed the connection, if one did. */
        default @Nullable Throwable failure() {
            return null;
        }

        /** Whether the client has presented a certificate to the node. */
        default boolean showsCertificate() {
            return false;
        }
    }

    /** Receives the events of a connection. */
    interface Listener extends FrameChannel.Listener {
        /** Reports how many hosts have the name that is being connected to. */
        default void resolved(int hostCount) {}

        /** Called on an error in this process, which is not the node's fault. */
        default void failed(Error cause) {}
    }
}
