package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.server.TestNodes;
import io.raftlock.server.memory.MemoryNode;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class StoredLockTest {
    @Test
    void lockSaysWhatIsStoredUnderANameThatNobodyHolds() throws IOException {
        try (MemoryNode node = new MemoryNode();
                RaftLockClient client = TestNodes.client(node.address()).build()) {
            client.latch("import/closed", 3).countDown();
            client.latch("import/open", 1).countDown();
            client.semaphore("pool", 2).resize(5);
            CapturedProgram text =
                    new CapturedProgram().with("RAFT_LOCK_ENDPOINTS", node.address());
            for (String name : new String[] {"import/closed", "import/open", "pool", "import/"}) {
                assertThat(text.run("lock", name)).isZero();
            }
            assertThat(text.out().lines())
                    .containsExactly(
                            "\"import/closed\" is a closed latch with 2 of 3 counts left",
                            "\"import/open\" is an open latch",
                            "\"pool\" is a free semaphore whose permits were resized to 5",
                            "\"import/\" is free");

            CapturedProgram holder =
                    new CapturedProgram().with("RAFT_LOCK_ENDPOINTS", node.address());
            assertThat(holder.run("holder", "import/closed")).isZero();
            assertThat(holder.run("holder", "pool")).isZero();
            assertThat(holder.out().lines())
                    .containsExactly(
                            "\"import/closed\" is a closed latch with 2 of 3 counts left",
                            "\"pool\" is free");

            CapturedProgram json =
                    new CapturedProgram().with("RAFT_LOCK_ENDPOINTS", node.address());
            assertThat(json.run("lock", "import/closed", "--json")).isZero();
            assertThat(json.json().at("/stored/0/kind").asText()).isEqualTo("latch");
        }
    }
}
