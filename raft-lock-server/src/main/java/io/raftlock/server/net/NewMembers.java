package io.raftlock.server.net;

import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/** Sends the member list to clients whose copy is out of date. */
final class NewMembers {
    private NewMembers() {}

    /**
     * Returns the members' addresses, or null if they are unknown, not requested, or unchanged.
     *
     * @param known the membership version that the client has
     */
    static @Nullable ClientAddresses of(Membership now, long known) {
        if (known == RequestFrame.NOT_ASKED || known == now.version() || !now.isKnown()) {
            return null;
        }
        return new ClientAddresses(
                now.version(),
                now.all().stream()
                        .map(MemberRecord::clientAddress)
                        .filter(NewMembers::fits)
                        .distinct()
                        .limit(ProtocolLimits.MAX_ADDRESSES)
                        .toList());
    }

    private static boolean fits(String address) {
        return address.getBytes(StandardCharsets.UTF_8).length <= ProtocolLimits.MAX_ADDRESS_BYTES;
    }
}
