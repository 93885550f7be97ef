package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;

import java.util.List;

class WaitGraphTest {
    private static LockParty party(int session) {
        return new LockParty(
                0, new SessionId(session), new ClientMetadata("", "h", session), "", 1, 0, 0);
    }

    private static LockSummary lock(String name, int holder, int waiter, int waiterCount) {
        return new LockSummary(
                new LockName(name),
                LockMode.Kind.MUTEX,
                List.of(party(holder)),
                1,
                List.of(party(waiter)),
                waiterCount);
    }

    @Test
    void theHolderWhoWaitsForNothingIsAtTheTop() {
        assertThat(new WaitGraph(List.of(lock("b", 2, 3, 1), lock("a", 1, 2, 5))).text())
                .containsExactly(
                        "\"a\" held by pid 1 on \"h\" (session 1)",
                        "|- pid 2 on \"h\" (session 2) waits, and holds",
                        "|  `- \"b\" held by pid 2 on \"h\" (session 2)",
                        "|     `- pid 3 on \"h\" (session 3) waits",
                        "`- and 4 more");
    }

    @Test
    void aCycleIsDrawnOnce() {
        assertThat(new WaitGraph(List.of(lock("a", 1, 2, 1), lock("b", 2, 1, 1))).text())
                .hasSize(5)
                .endsWith("         `- \"a\" (see above)");
    }

    @Test
    void namesStayTextForGraphviz() {
        assertThat(new WaitGraph(List.of(lock("a\"];", 1, 2, 1))).dot())
                .hasSize(6)
                .contains("  \"\\\"a\\\\u{22}];\\\"\" [shape=box];");
    }
}
