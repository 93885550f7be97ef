package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TokenStatus;
import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/** What the commands say while a held log format keeps safety rules off. */
class HeldSafetyRulesTest {
    @Test
    void theCommandsNameWhatIsOffUntilTheUpgradeIsFinal(@TempDir Path folder) throws IOException {
        try (LocalCluster node =
                LocalCluster.in(folder).nodes(1).settings("hold-format: 8").start()) {
            try (RaftLockClient client = node.client("billing")) {
                // Needs format 4, and so waits until the new cluster has left format 1.
                client.readWriteLock("job").writeLock().acquire();
                assertThat(run(node, "release job --force").err()).contains("this is --grace 0s");
            }
            assertThat(run(node, "status").out()).contains("off until then: a forced release");
            assertThat(run(node, "status --json").json().get("safetyRulesOff"))
                    .extracting(rule -> rule.get("rule").asText())
                    .containsExactly(
                            "SECRET_REQUIRED",
                            "RELEASE_WAITS",
                            "LONGEST_LEASE",
                            "SESSION_END_WAITS",
                            "DELETE_NEEDS_GRACE",
                            "RELEASE_KEEPS_CLOCK");
            run(node, "users add ops --admin");

            run(node, "finalize-upgrade");
            assertThat(run(node, "status").out()).doesNotContain("off until then");
            assertThat(run(node, "users list").out()).contains("secret or certificate");
            run(node, "users renew ops");
            assertThat(run(node, "users list").out()).contains("ops").doesNotContain("certificate");
        }
    }

    @Test
    void format9EndsASessionAtOnceAndSaysSo(@TempDir Path folder) throws IOException {
        try (LocalCluster node =
                        LocalCluster.in(folder).nodes(1).settings("hold-format: 9").start();
                RaftLockClient client = node.client("billing")) {
            LockGrant held = client.lock("job").acquire();

            assertThat(run(node, "end-session " + client.sessionId().orElseThrow()).err())
                    .contains("this is --grace 0s");

            assertThat(client.validate("job", held.token())).isEqualTo(TokenStatus.STALE);
            assertThat(run(node, "status --json").json().get("safetyRulesOff"))
                    .extracting(rule -> rule.get("rule").asText())
                    .containsExactly(
                            "SESSION_END_WAITS", "DELETE_NEEDS_GRACE", "RELEASE_KEEPS_CLOCK");
        }
    }

    private static CapturedProgram run(LocalCluster node, String typed) {
        CapturedProgram program = CapturedProgram.operating(node);
        assertThat(program.run(typed.split(" "))).as(program::err).isZero();
        return program;
    }
}
