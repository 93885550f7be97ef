package io.raftlock.server.relay;

/** The node at one end of relay wires. Called on the thread of each wire. */
public interface RelayHost {
    /**
     * Starts to use a wire on which this node can relay its clients to the member.
     *
     * @param isShared whether it is for all clients, rather than only for those of its own thread
     */
    RelayWire.Listener dialed(String memberId, RelayWire wire, boolean isShared);

    /** Starts to serve a wire from a node that has proved to be a member. */
    RelayWire.Listener accepted(RelayWire wire);
}
