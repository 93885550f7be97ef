package io.raftlock.harness.net;

/**
 * Where a host is plugged into the switch.
 *
 * @param number from 1, which no other host of the run has
 * @param namespace in which the host's processes run
 * @param address of the host
 */
public record Port(int number, String namespace, String address) {
    /** Returns the name of the interface at the switch. */
    public String device() {
        return "v" + number;
    }

    /** Returns the class of packets from this host, in the queue of another host's port. */
    public String queue() {
        return "1:" + Integer.toHexString(number);
    }
}
