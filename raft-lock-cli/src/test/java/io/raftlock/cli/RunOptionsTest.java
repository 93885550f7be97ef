package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;
import io.raftlock.server.memory.MemoryNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** What {@code run} acquires, and what it does if that is taken. */
class RunOptionsTest {
    private final CapturedProgram program = new CapturedProgram();
    private MemoryNode node;
    private RaftLockClient other;

    @BeforeEach
    void start() throws IOException {
        node = new MemoryNode();
        other = TestNodes.client(node.address()).build();
        program.with("RAFT_LOCK_ENDPOINTS", node.address());
    }

    @AfterEach
    void stop() {
        node.restart();
        other.close();
        node.close();
    }

    private CompletableFuture<Integer> start(String options) {
        return program.start(("run x " + options + " -- true").split(" ", -1));
    }

    private int run(String options) {
        return start(options).join();
    }

    @Test
    void readersShareALockThatAWriterHasAlone() {
        DistributedReadWriteLock lock = other.readWriteLock("x");
        LockGrant reader = lock.readLock().acquire();
        assertThat(run("-n --shared")).isZero();
        assertThat(run("-n --exclusive")).isEqualTo(75);
        assertThat(run("-n -q -E 0")).isEqualTo(2);
        assertThat(program.err()).contains("must all pass --shared or --exclusive");
        reader.release();
        LockGrant writer = lock.writeLock().acquire();
        assertThat(run("-n -s")).isEqualTo(75);
        writer.release();
        assertThat(run("-n -x")).isZero();
    }

    @Test
    void asManyRunAtATimeAsThereArePermits() {
        LockGrant first = other.semaphore("x", 2).acquire();
        assertThat(run("-n --permits 2")).isZero();
        LockGrant second = other.semaphore("x", 2).acquire();
        assertThat(run("-n --permits 2")).isEqualTo(75);
        CompletableFuture<Integer> third = start("--permits 2");
        awaitWaiter();
        first.release();
        assertThat(third.join()).isZero();
        second.release();
    }

    @Test
    void aLockThatIsTakenCanBeQuietAndHaveAnyCode() {
        LockGrant held = other.lock("x").acquire();
        assertThat(run("-nq -E 0")).isZero();
        assertThat(run("-w 10ms --quiet --conflict-exit-code 9")).isEqualTo(9);
        assertThat(program.out() + program.err()).isEmpty();
        held.release();
    }

    @Test
    void anOutageThatBeginsDuringTheWaitIsNotQuiet() {
        LockGrant _ = other.lock("x").acquire();
        CompletableFuture<Integer> run = start("--wait 5s --ttl 2s -q -E 0");
        awaitWaiter();
        node.stop();
        assertThat(run.join()).isEqualTo(69);
        assertThat(program.err()).contains("the command was not run");
    }

    private void awaitWaiter() {
        Await.until(
                "a waiter", Patience.LONG, () -> other.describe("x").orElseThrow().waiters() == 1);
    }

    @ParameterizedTest
    @CsvSource({
        "-s -x, mutually exclusive",
        "-s --permits 2, mutually exclusive",
        "--permits 0, permits",
        "-s --min-hold 1m, a single mutex",
        "-E 256, expected 0 to 255",
        "-n -w 1s, use one of them"
    })
    void mistakesAreExplained(String options, String message) {
        assertThat(run(options)).isEqualTo(2);
        assertThat(program.err()).contains(message);
    }
}
