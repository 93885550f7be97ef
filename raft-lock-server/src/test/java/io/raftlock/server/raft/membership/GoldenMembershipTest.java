package io.raftlock.server.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.storage.DataDirectory;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;

/**
 * Pins the identity and membership files that release 0.3.0 wrote. Never rewrite them: add others
 * for a new format.
 */
class GoldenMembershipTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/membership/format-1");
    private static final Enrollment ENROLLMENT =
            new Enrollment(
                    Enrollment.State.MEMBER,
                    "disk-1",
                    "cluster-id",
                    0x4005,
                    List.of(
                            new MemberRecord("n1", "disk-1", 0, "10.0.0.1:7101", "10.0.0.1:7401"),
                            new MemberRecord("n2", "", 3, "[::1]:7102", "web-2:7402")),
                    new Origin(1L << 55, 10_000, 77, List.of()));

    @Test
    void releasedFilesAreRead() throws Exception {
        assertThat(DataDirectory.membership(GOLDEN, "locks", "n1", Enrollment::parse))
                .contains(ENROLLMENT);
    }

    @Test
    void theMembershipIsWrittenUnchanged() {
        assertThat(GOLDEN.resolve("membership")).hasContent(ENROLLMENT.text());
    }

    @Test
    void aTruncatedFileIsNotBlamedOnItsFirstLine() {
        assertThatThrownBy(() -> Enrollment.parse("format=1\nstate="))
                .hasMessage("it ends before its checksum");
    }
}
