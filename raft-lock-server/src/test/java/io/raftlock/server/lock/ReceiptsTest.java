package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReceiptsTest {
    private final Receipts receipts = new Receipts();

    @Test
    void aBusySenderEvictsOnlyItsOwnReceiptsAlsoAfterASnapshot() {
        receipts.keep(-1, "quiet", 1_000, 0);
        for (int id = 0; id < Receipts.CAPACITY; id++) {
            receipts.keep(id, "busy", 1_000, 0);
        }
        Receipts loaded = new Receipts();
        receipts.snapshot().forEach(loaded::add);

        receipts.keep(-2, "quiet", 1_000, 0);
        loaded.keep(-2, "quiet", 1_000, 0);

        assertThat(loaded.snapshot()).isEqualTo(receipts.snapshot()).hasSize(Receipts.CAPACITY);
        assertThat(loaded.snapshot().subList(0, 2)).map(Receipt::id).containsExactly(-1L, 2L);
    }

    @Test
    void aReceiptIsKeptUntilItsDeadlineWhichIsBounded() {
        receipts.keep(1, "a", 1_000, 0);
        receipts.keep(2, "b", Long.MAX_VALUE, 999);
        assertThat(receipts.contains(1)).isTrue();

        receipts.keep(3, "a", 1_000, 999 + Receipts.MAX_TTL_MILLIS);
        assertThat(receipts.snapshot()).map(Receipt::id).containsExactly(3L);
    }
}
