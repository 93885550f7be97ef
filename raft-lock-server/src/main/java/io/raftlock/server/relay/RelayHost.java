package io.raftlock.server.relay;

/** The node at one end of relay wires. Called on the thread of each wire. */
public interface RelayHost {
    /** Starts to use a wire on which this node can relay its clients to the member. */
    RelayWire.Listener dialed(String memberId, RelayWire wire);

    /** Starts to serve a wire from a node that has proved to be a member. */
    RelayWire.Listener accepted(RelayWire wire);
}
