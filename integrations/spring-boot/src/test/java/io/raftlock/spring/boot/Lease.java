package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.harness.host.Await;

import org.springframework.test.util.ReflectionTestUtils;

import java.time.Duration;

/** Lets the lease of a locked method run out at a chosen point, which a maxHold cannot do. */
final class Lease {
    private final Hold hold;

    private Lease(Hold hold) {
        this.hold = hold;
    }

    /** Returns the lease of the innermost locked method of this thread. */
    static Lease current() {
        return new Lease(Hold.innermost());
    }

    /** Returns when the client knows of the loss. Call it on the method's thread. */
    void expire() {
        Object held = ReflectionTestUtils.getField(hold, "lock");
        Duration rest = Duration.ofMillis(1);
        try {
            if (hold.isGrant()) {
                ((LockGrant) ReflectionTestUtils.getField(held, "grant")).extend(rest);
            } else {
                ((DistributedLock) ReflectionTestUtils.getField(held, "lock")).extend(rest);
            }
        } catch (LockLostException alreadyOver) {
            return;
        }
        Await.until(
                "the lease has run out",
                Duration.ofMinutes(2),
                () -> catchThrowable(hold::requireHeld) != null);
    }
}
