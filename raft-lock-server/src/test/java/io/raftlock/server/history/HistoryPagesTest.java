package io.raftlock.server.history;

import static io.raftlock.server.history.Holds.hold;
import static io.raftlock.server.history.Holds.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryPages;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

/** Several nodes' pages make one. */
class HistoryPagesTest {
    private static HistoryGap gap(long after, long last) {
        return new HistoryGap(
                HistoryGap.Kind.NOT_RECORDED, position(after), position(last), after, last, 0);
    }

    /**
     * @param cursor 0 on the last page
     */
    private static Response.History page(
            long applied, List<HistoryGap> gaps, long cursor, long... indexes) {
        return new Response.History(
                "n1",
                1,
                position(applied),
                LongStream.of(indexes)
                        .mapToObj(index -> hold(index, "a", 1, 2, HoldRecord.Outcome.RELEASED))
                        .toList(),
                gaps,
                new HoldRecord.Id(position(cursor), 0),
                List.of("other:1"));
    }

    @Test
    void otherNodesAreAskedOnlyIfThereIsAGap() {
        assertThat(HistoryPages.nodesToAsk(page(9, List.of(), 0))).isEmpty();
        assertThat(HistoryPages.nodesToAsk(page(9, List.of(gap(1, 2)), 0))).hasSize(1);
    }

    @Test
    void onlyWhatBothLackRemainsAGap() {
        Response.History leader = page(9, List.of(gap(2, 7)), 0, 8, 1);
        Response.History follower = page(9, List.of(gap(0, 3)), 0, 8, 5);

        assertThat(HistoryPages.complete(leader, follower, 10))
                .isEqualTo(page(9, List.of(gap(2, 3)), 0, 8, 5, 1));
    }

    @Test
    void aFollowerCannotVouchForEntriesThatItHasNotApplied() {
        Response.History whole =
                HistoryPages.complete(page(9, List.of(gap(2, 7)), 0), page(5, List.of(), 0), 10);

        assertThat(whole.gaps()).singleElement().matches(gap -> gap.afterPosition() == position(5));
    }

    @Test
    void aGapThatALaggingFollowerShortensKeepsItsStartTime() {
        Response.History whole =
                HistoryPages.complete(page(9, List.of(gap(2, 7)), 0), page(5, List.of(), 0), 10);

        assertThat(whole.gaps()).extracting(HistoryGap::fromMillis).containsExactly(2L);
    }

    @Test
    void theResultEndsWhereEitherNodeStoppedLookingOrAtTheLimit() {
        Response.History leader = page(9, List.of(gap(2, 7)), 0, 8, 1);
        Response.History follower = page(9, List.of(), 5, 8, 6, 5);

        assertThat(HistoryPages.complete(leader, follower, 10))
                .isEqualTo(page(9, List.of(), 5, 8, 6, 5));
        assertThat(HistoryPages.complete(leader, follower, 2))
                .isEqualTo(page(9, List.of(), 6, 8, 6));
    }

    @Test
    void aCurrentHoldIsTakenOnlyFromANodeThatIsUpToDate() {
        HoldRecord held = hold(8, "a", 1, 0, HoldRecord.Outcome.HELD);
        Response.History leader = page(9, List.of(gap(2, 7)), 0);
        for (long applied : List.of(8L, 9L)) {
            Response.History follower =
                    new Response.History(
                            "n2",
                            1,
                            position(applied),
                            List.of(held),
                            List.of(),
                            HoldRecord.Id.START,
                            List.of());

            assertThat(HistoryPages.complete(leader, follower, 10).holds())
                    .hasSize(applied == 9 ? 1 : 0);
        }
    }

    @Test
    void aGapThatALaterPageCouldNotFillIsReported() {
        Response.History first = page(9, List.of(gap(2, 3)), 8, 8);
        Response.History later = page(9, List.of(gap(2, 7)), 0, 1);

        assertThat(HistoryPages.withGapsOf(first, later).gaps()).containsExactly(gap(2, 7));
    }
}
