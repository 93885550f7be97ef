package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.log.LeaderLog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Finds one page of holds, newest first. Used once, by the history thread. */
final class Search {
    /**
     * The time budget for one page. The history thread cannot drain the {@link EntryQueue} while it
     * searches, so a long search stops at this limit and continues on the next page.
     */
    private static final long MAX_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The size budget for a page's holds. It leaves room in the frame for two more holds of the
     * largest size, the gaps and the node addresses.
     */
    private static final int MAX_PAGE_BYTES = 36_000;

    private static final int FIXED_BYTES_PER_HOLD = 90;
    private static final int MAX_BYTES_PER_CHAR = 3;

    /**
     * How many stored holds {@link #successorOf} examines. One is not enough, because the holds of
     * a shared lock do not end in the order of their grants.
     */
    private static final int MAX_SUCCESSOR_CANDIDATES = 256;

    private final Recorder recorder;
    private final LeaderLog log;
    private final Request.ReadHistory request;
    private final HistoryQuery query;
    private final Predicate<String> isVisible;
    private final CurrentHolds currentHolds;

    /** The cluster time before which no matching hold has ended. */
    private final long sinceClockMillis;

    private final Set<HoldRecord> results = new LinkedHashSet<>();
    private int endedHoldCount;
    private int resultBytes;
    private boolean omitsCurrentHolds;

    /**
     * The result of a search.
     *
     * @param cursor the cursor for the next page, or {@link HoldRecord.Id#START} after the last
     *     page
     */
    record Page(List<HoldRecord> holds, List<HistoryGap> gaps, HoldRecord.Id cursor) {}

    /**
     * Creates a search.
     *
     * @param currentHolds the current holds, which must have been read before the recorder's last
     *     commit
     */
    Search(
            Recorder recorder,
            LeaderLog log,
            Request.ReadHistory request,
            Predicate<String> isVisible,
            CurrentHolds currentHolds) {
        this.recorder = recorder;
        this.log = log;
        this.request = request;
        this.isVisible = isVisible;
        this.currentHolds = currentHolds;
        query = request.query();
        sinceClockMillis =
                query.sinceMillis() == 0 ? 0 : recorder.clock().firstReaching(query.sinceMillis());
    }

    Page run() throws IOException {
        // Only the first page, whose cursor is OPEN, includes the holds that have not ended.
        if (request.cursor().equals(HoldRecord.Id.OPEN)) {
            addCurrentHolds();
        }
        // Skip holds that ended after the current holds were read, which would otherwise appear
        // twice.
        HoldRecord.Id upperBound =
                Collections.min(
                        List.of(
                                request.cursor(),
                                new HoldRecord.Id(currentHolds.position() + 1, 0)));
        List<HoldStore.Cursor> cursors = new ArrayList<>();
        try {
            if (query.isPrefix()) {
                for (Space space : Space.values()) {
                    if (!query.isLostOnly() || space == Space.LOST || space == Space.OFTEN_LOST) {
                        cursors.add(
                                recorder.store().scan(space, upperBound, /* isBackward= */ true));
                    }
                }
            } else {
                cursors.add(
                        recorder.store().scan(query.name(), upperBound, /* isBackward= */ true));
            }
            HoldRecord.Id nextPageCursor = scan(cursors);
            return new Page(
                    results.stream().sorted(HoldRecord.NEWEST_FIRST).toList(),
                    gaps(),
                    nextPageCursor);
        } finally {
            cursors.forEach(HoldStore.Cursor::close);
        }
    }

    private void addCurrentHolds() {
        omitsCurrentHolds = !currentHolds.isComplete();
        for (HoldRecord each : currentHolds.holds()) {
            HoldRecord hold = recorder.clock().toEpoch(each);
            if (!query.matches(hold)) {
                continue;
            }
            if (resultBytes > MAX_PAGE_BYTES / 2) {
                omitsCurrentHolds = true;
                return;
            }
            add(hold);
        }
    }

    /** Collects matching holds for one page, and returns the cursor for the next page. */
    private HoldRecord.Id scan(List<HoldStore.Cursor> cursors) throws IOException {
        int maxHolds = request.most();
        long startNanos = System.nanoTime();
        for (HoldStore.Cursor cursor = HoldStore.newest(cursors);
                cursor != null;
                cursor = HoldStore.newest(cursors)) {
            HoldKey key = Objects.requireNonNull(cursor.key());
            if (isTooOld(key)) {
                break;
            }
            if (query.matchesTokens(key.token(), key.lastToken())
                    && query.matchesName(key.name())
                    && isVisible.test(key.name())) {
                addIfMatching(recorder.clock().toEpoch(cursor.hold()));
            }
            cursor.advance();
            boolean isFull = endedHoldCount >= maxHolds || resultBytes > MAX_PAGE_BYTES;
            if (isFull || System.nanoTime() - startNanos > MAX_PAGE_NANOS) {
                return HoldStore.newest(cursors) == null ? HoldRecord.Id.START : key.id();
            }
        }
        return HoldRecord.Id.START;
    }

    private boolean isTooOld(HoldKey key) {
        return precedesToken(key.id().position()) || key.endedMillis() < sinceClockMillis;
    }

    /**
     * Returns whether the position is too early for a hold with the query's token to have ended
     * there. The two are comparable because tokens are derived from log positions.
     */
    private boolean precedesToken(long position) {
        return position <= query.token() - LogPosition.MAX_BATCH;
    }

    private void addIfMatching(HoldRecord hold) throws IOException {
        if (query.matches(hold)) {
            add(hold);
            endedHoldCount++;
            HoldRecord successor = query.token() == 0 ? null : successorOf(hold);
            if (successor != null) {
                add(recorder.clock().toEpoch(successor));
            }
        }
    }

    /**
     * Returns the first hold of the lock that was granted after the given hold ended, if any is
     * known.
     */
    private @Nullable HoldRecord successorOf(HoldRecord hold) throws IOException {
        List<HoldRecord> candidates =
                new ArrayList<>(CurrentHolds.read(log, List.of(hold.name())).holds());
        addNeighbors(hold, /* isBackward= */ false, candidates);
        if (hold.kind() == HoldRecord.Kind.MUTEX) {
            // If a failover interrupts a hand-over, the later hold can end first in the log.
            addNeighbors(hold, /* isBackward= */ true, candidates);
        }
        return candidates.stream()
                .filter(each -> each.token() >= hold.firstTokenAfter())
                .min(Comparator.comparingLong(HoldRecord::token))
                .orElse(null);
    }

    private void addNeighbors(HoldRecord hold, boolean isBackward, List<HoldRecord> neighbors)
            throws IOException {
        try (HoldStore.Cursor holds =
                recorder.store().scan(hold.name().value(), hold.id(), isBackward)) {
            for (int count = 0; count < MAX_SUCCESSOR_CANDIDATES && holds.key() != null; count++) {
                neighbors.add(holds.hold());
                holds.advance();
            }
        }
    }

    private void add(HoldRecord hold) {
        if (results.add(hold)) {
            resultBytes += FIXED_BYTES_PER_HOLD + MAX_BYTES_PER_CHAR * hold.textLength();
        }
    }

    /**
     * Returns the gaps that may hide matching holds. The {@link Kind#COUNTED} gaps, which stand for
     * short holds that were counted but not stored, are merged into one.
     */
    private List<HistoryGap> gaps() {
        List<HistoryGap> gaps = new ArrayList<>();
        HistoryGap countedGap = null;
        for (HistoryGap each :
                recorder.gapsUpTo(currentHolds.position(), currentHolds.clockMillis())) {
            HistoryGap gap = recorder.clock().toEpoch(each);
            boolean isTooOld = each.toMillis() != 0 && each.toMillis() < sinceClockMillis;
            if (isTooOld || !mayHideMatches(gap)) {
                continue;
            }
            if (gap.kind() != Kind.COUNTED) {
                gaps.add(gap);
            } else {
                countedGap =
                        countedGap == null
                                ? gap
                                : countedGap.span(gap, countedGap.count() + gap.count());
            }
        }
        if (countedGap != null) {
            gaps.add(countedGap);
        }
        if (omitsCurrentHolds && !query.isLostOnly()) {
            gaps.add(new HistoryGap(Kind.STILL_HELD, 0, 0, 0, 0, 0));
        }
        return gaps;
    }

    /**
     * Returns whether the gap may hide holds that match the query. A hold that ended in the gap may
     * have begun at any earlier time, unless it was a short hold.
     */
    private boolean mayHideMatches(HistoryGap gap) {
        if (precedesToken(gap.lastPosition())) {
            return false;
        }
        return switch (gap.kind()) {
            case NOT_RECORDED, DELETED_LOST, DELETED_OFTEN_LOST, STILL_HELD -> true;
            case DELETED_LONG, DELETED_SHORT, DELETED_BUSY -> !query.isLostOnly();
            case COUNTED ->
                    !query.isLostOnly()
                            && (query.untilMillis() == 0
                                    || gap.fromMillis() - Admission.SHORT_MILLIS
                                            <= query.untilMillis());
        };
    }
}
