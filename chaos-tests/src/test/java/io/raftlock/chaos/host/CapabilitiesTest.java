package io.raftlock.chaos.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.host.ProgramFailedException;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Reason;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

class CapabilitiesTest {
    @Test
    void whatIsMissingOnAMachineIsSaidInASentence() {
        assertThatThrownBy(() -> Programs.check(List.of("no-such-program")))
                .isInstanceOf(ProgramFailedException.class)
                .extracting(e -> Reason.of((Exception) e))
                .isEqualTo("no-such-program is not installed (apt-get install util-linux)");
        assertThat(
                        Reason.of(
                                new ProgramFailedException(
                                        List.of("nsenter", "nft"),
                                        "exit code 127",
                                        "nsenter: failed to execute nft: No such file or"
                                                + " directory")))
                .isEqualTo("nft is not installed (apt-get install nftables)");
        assertThat(
                        Reason.of(
                                new IOException(
                                        "Cannot run program \"nft\": error=13, Permission denied")))
                .startsWith("nft is not installed");
        assertThat(Reason.of(new IOException("mkdir: Permission denied"))).isEqualTo("needs root");
    }

    @Test
    void whatCannotBeDoneHasAReason() {
        Capabilities some = new Capabilities(Map.of(Capability.FREEZER, "needs root"));
        assertThat(some.has(Capability.FREEZER)).isFalse();
        assertThat(some.whyNot(Capability.FREEZER)).isEqualTo("needs root");
        assertThat(some.has(Capability.SHIMS)).isTrue();
        assertThat(some.whyNot(Capability.SHIMS)).isEmpty();
        assertThatThrownBy(() -> some.require(Capability.FREEZER))
                .hasMessage("FREEZER: needs root");
    }
}
