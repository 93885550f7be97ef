package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** The place in the queue that a reader is told when it waits to become the writer. */
class UpgradePositionTest {
    private final TestLog log = new TestLog();
    private final TestSession session = log.open();

    private Outcome acquire(long number, long owner, LockMode mode) {
        LockRequest lock = new LockRequest(new LockName("k"), owner, 0, "", mode);
        return log.apply(new Request.Acquire(session.id(), number, 0, true, lock));
    }

    @Test
    void aReaderThatUpgradesIsAtTheHeadOfTheQueue() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        acquire(1, 1, LockMode.READ);
        acquire(2, 2, LockMode.READ);
        assertThat(acquire(3, 3, LockMode.WRITE)).isEqualTo(new Outcome.Queued(1));
        assertThat(acquire(4, 1, LockMode.WRITE)).isEqualTo(new Outcome.Queued(1));
        assertThat(log.snapshot().locks().get(0).waiters().get(0).number()).isEqualTo(4);
    }
}
