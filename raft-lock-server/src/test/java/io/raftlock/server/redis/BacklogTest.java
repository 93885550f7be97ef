package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class BacklogTest {
    /** A SET with a key and a value of 40 bytes each. */
    private static final int SET =
            Backlog.sizeOf(
                    new RespDecoder.Command(
                            List.of("SET", "k".repeat(40), "v".repeat(40), "NX", "PX", "30000"),
                            92));

    private final Backlog backlog = new Backlog(256 << 20);

    @Test
    void aFullNodeStillAcceptsShortPipelinesAndSaysWhyItRefusesLongOnes() {
        for (int careless = 0; careless < 8; careless++) {
            fill(backlog.new Share());
        }
        Backlog.Share share = backlog.new Share();

        assertThat(fill(share)).isBetween(100, 110);
        assertThat(share.add(SET)).asString().contains("TRYAGAIN the pipelines of all clients");
    }

    @ParameterizedTest
    @CsvSource({"64, 16", "256, 16", "512, 32", "4096, 256", "65536, 4096"})
    void longPipelinesMayFillASixteenthOfTheHeapButAtLeast16MiB(long heapMib, long limitMib) {
        Backlog node = new Backlog(heapMib << 20);
        node.new Share().addPlan((limitMib - 1) << 20);

        assertThat(node.new Share().add(1 << 20)).isNull();
        assertThat(node.new Share().add(1 << 20)).asString().contains("TRYAGAIN");
    }

    @ParameterizedTest
    @ValueSource(longs = {128, 512, 4096})
    void beyondAnEighthOfTheHeapEachConnectionGetsOnly4KiB(long heapMib) {
        Backlog node = new Backlog(heapMib << 20);
        long commands = 0;
        for (int connection = 0; connection < 10_000; connection++) {
            int accepted = fill(node.new Share());
            assertThat(accepted).isPositive();
            commands += accepted;
        }

        assertThat(commands * SET).isLessThan((heapMib << 20) / 8 + 10_000 * (4 << 10));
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

    @Test
    void largePlansPauseTheirConnectionAndCountTowardsTheNodesLimit() {
        Backlog.Share share = backlog.new Share();
        Backlog.Share other = backlog.new Share();
        long bytes =
                Plan.ofCommand(KeyNames.DEFAULT, List.of("DEL 1 2 3 4 5 6 7 8".split(" "))).bytes();
        share.addPlan(2 * bytes);
        assertThat(share.hasRoomForPlans()).isFalse();
        share.addPlan(15 << 20);

        assertThatThrownBy(() -> other.addPlan(1 << 20)).hasMessageContaining("TRYAGAIN");
        share.removePlan((15 << 20) + bytes);
        other.addPlan(1 << 20);
        assertThat(share.hasRoomForPlans()).isTrue();
    }

    @Test
    void onAFullNodePlansShareTheReserveWithCommands() {
        backlog.new Share().addPlan(16 << 20);
        Backlog.Share share = backlog.new Share();
        fill(share);

        assertThatThrownBy(() -> share.addPlan(60_000)).hasMessageContaining("TRYAGAIN");
        share.addPlan(300);
        assertThat(share.hasRoomForPlans()).isFalse();
    }
}
