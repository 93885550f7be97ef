package io.raftlock.protocol;

import java.util.Optional;

/** A membership change requested by an operator. */
public sealed interface MembershipChange {

    /** Returns the member that should end up as a voter, unless the change only removes one. */
    default Optional<MemberAddresses> intendedVoter() {
        return switch (this) {
            case Add add -> Optional.of(add.member());
            case Replace replace -> Optional.of(replace.by());
            case Update update -> Optional.of(update.member());
            case Remove _ -> Optional.empty();
        };
    }

    /** A new node with an empty disk becomes a member. */
    record Add(MemberAddresses member) implements MembershipChange {}

    /** The member leaves the cluster. */
    record Remove(String id) implements MembershipChange {}

    /**
     * The member {@code id} is replaced by the node {@code by}, which has an empty disk. The new
     * node may have the same id and addresses as the old member, provided that member has lost its
     * disk.
     */
    record Replace(String id, MemberAddresses by) implements MembershipChange {}

    /** The member with the given id keeps its disk, and gets new addresses. */
    record Update(MemberAddresses member) implements MembershipChange {}
}
