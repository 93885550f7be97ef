package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** The rules of format 6, by which old logs are replayed. */
class LegacySetPassesTest extends SetPassingCases {
    LegacySetPassesTest() {
        super(Snapshot.LIFETIMES_FORMAT);
    }

    @Test
    void holdsThatOverlapForEverDoNotStarveTheSet() {
        Request.Acquire held = grant(holder, "a");
        Request.Acquire set = grant(sets, "a", "b");
        int passes = 0;
        while (passes < 10 && !log.holds(set)) {
            Request.Acquire next = grant(holder, passes % 2 == 0 ? "b" : "a");
            passes += log.holds(next) ? 1 : 0;
            log.restart();
            log.apply(holder.cancel(held));
            held = next;
        }
        assertThat(passes).as("beside the older hold, back to a once, and on to b").isEqualTo(3);
    }

    @Test
    void aThreadThatIsBlockedAlwaysPassesAndAGrantAfterAPause() {
        Request.Acquire a = lock(holder, 1, "a");
        grant(sets, "a", "b", "c");
        lock(holder, 1, "c");
        log.apply(holder.cancel(a));
        for (int round = 0; round < 5; round++) {
            Request.Acquire b = lock(holder, 1, "b");
            assertThat(log.holds(b)).isTrue();
            log.apply(holder.cancel(b));
        }
        Request.Acquire b = grant(holder, "b");
        stampAfter(49);
        assertThat(log.waits(b)).isTrue();
        stampAfter(1);
        assertThat(log.holds(b)).isTrue();
    }
}
