package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

class MemberRegistryTest {
    private static final List<MemberRecord> MEMBERS =
            List.of(
                    new MemberRecord("n1", "d1", 0, "a:1", ""),
                    new MemberRecord("n2", "d2", 0, "b:1", ""));

    private final String peer = registry("n2", "d2", next -> {}).own();
    private final MemberRegistry registry = registry("n1", "d1", next -> assertPeerIsAccepted());

    private static MemberRegistry registry(String id, String disk, MemberRegistry.Disk store) {
        Enrollment saved =
                new Enrollment(Enrollment.State.MEMBER, disk, "x", MEMBERS)
                        .withMembers(10, MEMBERS);
        return new MemberRegistry("c", id, () -> false, saved, store, () -> {});
    }

    private void assertPeerIsAccepted() {
        assertThat(CompletableFuture.supplyAsync(() -> registry.checkPeer(peer)))
                .succeedsWithin(Patience.LONG)
                .isNull();
    }

    @Test
    void peersAreAcceptedWhileNewMembersAreBeingSaved() {
        registry.update(new Membership(20, 0, MEMBERS, List.of()));

        assertThat(registry.enrollment().version()).isEqualTo(20);
    }
}
