package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FairReadsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private long nowNanos;

    @AfterEach
    void endRound() {
        channel.runPendingTasks();
    }

    /** Returns how much one turn reads from a connection that always has more. */
    private int bytesOfTurn() {
        RecvByteBufAllocator.ExtendedHandle turn =
                new FairReads(channel, () -> nowNanos).newHandle();
        turn.reset(channel.config());
        int total = 0;
        do {
            int size = turn.guess();
            turn.attemptedBytesRead(size);
            turn.lastBytesRead(size);
            turn.incMessagesRead(1);
            total += size;
        } while (turn.continueReading() && total < 1 << 20);
        return total;
    }

    @Test
    void turnsAreShortOnlyForTheRestOfALongRound() {
        assertThat(bytesOfTurn()).isEqualTo(16 << 10);
        nowNanos += 49_000_000;
        assertThat(bytesOfTurn()).isEqualTo(16 << 10);
        nowNanos += 2_000_000;
        assertThat(bytesOfTurn()).isEqualTo(256);

        endRound();

        assertThat(bytesOfTurn()).isEqualTo(16 << 10);
    }
}
