package io.raftlock.server.net;

import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/** Builds the member list for clients whose copy is out of date. */
final class NewMembers {
    private NewMembers() {}

    /**
     * Returns the members' addresses, or null if they are unknown, not requested, or unchanged.
     *
     * @param knownVersion the membership version that the client has
     */
    static @Nullable ClientAddresses of(Membership membership, long knownVersion) {
        if (knownVersion == RequestFrame.NOT_ASKED
                || knownVersion == membership.version()
                || !membership.isKnown()) {
            return null;
        }
        return new ClientAddresses(
                membership.version(),
                membership.all().stream()
                        .map(MemberRecord::clientAddress)
                        .filter(NewMembers::isWithinSizeLimit)
                        .distinct()
                        .limit(ProtocolLimits.MAX_ADDRESSES)
                        .toList());
    }

    private static boolean isWithinSizeLimit(String address) {
        return address.getBytes(StandardCharsets.UTF_8).length <= ProtocolLimits.MAX_ADDRESS_BYTES;
    }
}
