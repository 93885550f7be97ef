package io.raftlock.server.lock;

import io.raftlock.protocol.MemberAddresses;

/**
 * A member of the cluster, and the identity of the disk that holds its log and vote.
 *
 * @param disk the random id of its data directory; empty while it is not known yet
 * @param incarnation distinguishes the disks that have used the same address: 0 for the members
 *     that bootstrapped the cluster, and a new number for each member added later
 * @param raftAddress where the other members reach it
 * @param clientAddress where clients reach it
 */
public record MemberRecord(
        String id, String disk, int incarnation, String raftAddress, String clientAddress) {

    public MemberAddresses addresses() {
        return new MemberAddresses(id, raftAddress, clientAddress);
    }

    /** Returns a copy with the given disk id. */
    public MemberRecord withDisk(String diskId) {
        return new MemberRecord(id, diskId, incarnation, raftAddress, clientAddress);
    }

    public MemberRecord withClientAddress(String address) {
        return new MemberRecord(id, disk, incarnation, raftAddress, address);
    }
}
