package io.raftlock.protocol;

import java.util.List;

/**
 * The client addresses of a cluster's members.
 *
 * @param version the membership version, which changes with the membership
 * @param addresses the addresses, each in the form {@code host:port}
 */
public record ClientAddresses(long version, List<String> addresses) {
    public ClientAddresses {
        addresses = List.copyOf(addresses);
    }
}
