package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class BacklogTest {
    /** A SET with a key and a value of 40 bytes each. */
    private static final int SET =
            Backlog.sizeOf(
                    new RespDecoder.Command(
                            List.of("SET", "k".repeat(40), "v".repeat(40), "NX", "PX", "30000"),
                            92));

    private final Backlog backlog = new Backlog();

    @Test
    void aFullNodeStillAcceptsShortPipelinesAndSaysWhyItRefusesLongOnes() {
        for (int careless = 0; careless < 8; careless++) {
            fill(backlog.new Share());
        }
        Backlog.Share share = backlog.new Share();

        assertThat(fill(share)).isBetween(100, 110);
        assertThat(share.add(SET)).asString().contains("TRYAGAIN the pipelines of all clients");
    }

    @Test
    void aFullConnectionHasRoomAgainAfterAReply() {
        Backlog.Share share = backlog.new Share();

        assertThat(fill(share)).isEqualTo(4_096);
        assertThat(share.add(SET)).asString().contains("REFUSED too many commands");
        share.remove(SET);
        assertThat(fill(share)).isEqualTo(1);
    }

    /** Adds commands until one is refused, and returns how many were accepted. */
    private static int fill(Backlog.Share share) {
        int accepted = 0;
        while (accepted < 10_000 && share.add(SET) == null) {
            accepted++;
        }
        return accepted;
    }
}
