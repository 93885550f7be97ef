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
    /** The queue fills meanwhile, so a long search goes on with the next page. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Leaves room in the frame for two holds of the largest size, the gaps and the nodes. */
    private static final int MAX_BYTES = 36_000;

    private static final int FIXED_BYTES = 90;
    private static final int MAX_BYTES_PER_CHAR = 3;

    /** The holds of a shared lock do not end in the order of their grants. */
    private static final int MAX_SUCCESSORS = 256;

    private final Recorder recorder;
    private final LeaderLog log;
    private final Request.ReadHistory request;
    private final HistoryQuery query;
    private final Predicate<String> isVisible;
    private final CurrentHolds current;

    private final Set<HoldRecord> found = new LinkedHashSet<>();
    private int ended;
    private int bytes;
    private boolean omitsCurrent;

    /**
     * The result of a search.
     *
     * @param cursor as in the response
     */
    record Page(List<HoldRecord> holds, List<HistoryGap> gaps, HoldRecord.Id cursor) {}

    /**
     * @param current read before the recorder's last commit
     */
    Search(
            Recorder recorder,
            LeaderLog log,
            Request.ReadHistory request,
            Predicate<String> isVisible,
            CurrentHolds current) {
        this.recorder = recorder;
        this.log = log;
        this.request = request;
        this.isVisible = isVisible;
        this.current = current;
        query = request.query();
    }

    Page run() throws IOException {
        if (request.cursor().equals(HoldRecord.Id.OPEN)) {
            addCurrent();
        }
        // A hold that has ended since is among the current ones.
        HoldRecord.Id before =
                Collections.min(
                        List.of(request.cursor(), new HoldRecord.Id(current.position() + 1, 0)));
        List<HoldStore.Cursor> cursors = new ArrayList<>();
        try {
            if (query.isPrefix()) {
                for (Space space : Space.values()) {
                    if (!query.isLostOnly() || space == Space.LOST || space == Space.OFTEN_LOST) {
                        cursors.add(recorder.store().scan(space, before, true));
                    }
                }
            } else {
                cursors.add(recorder.store().scan(query.name(), before, true));
            }
            HoldRecord.Id cursor = scan(cursors);
            return new Page(
                    found.stream().sorted(HoldRecord.NEWEST_FIRST).toList(), gaps(), cursor);
        } finally {
            cursors.forEach(HoldStore.Cursor::close);
        }
    }

    private void addCurrent() {
        omitsCurrent = !current.isComplete();
        for (HoldRecord each : current.holds()) {
            HoldRecord hold = recorder.clock().toEpoch(each);
            if (!query.matches(hold)) {
                continue;
            }
            if (bytes > MAX_BYTES / 2) {
                omitsCurrent = true;
                return;
            }
            add(hold);
        }
    }

    /** Returns the cursor for the next page. */
    private HoldRecord.Id scan(List<HoldStore.Cursor> cursors) throws IOException {
        long startNanos = System.nanoTime();
        for (HoldStore.Cursor at = HoldStore.newest(cursors);
                at != null;
                at = HoldStore.newest(cursors)) {
            HoldKey key = Objects.requireNonNull(at.key());
            if (isTooOld(key)) {
                break;
            }
            if (query.matchesTokens(key.token(), key.lastToken())
                    && query.matchesName(key.name())
                    && isVisible.test(key.name())) {
                consider(recorder.clock().toEpoch(at.hold()));
            }
            at.advance();
            boolean isFull = ended >= request.most() || bytes > MAX_BYTES;
            if (isFull || System.nanoTime() - startNanos > MAX_NANOS) {
                return HoldStore.newest(cursors) == null ? HoldRecord.Id.START : key.id();
            }
        }
        return HoldRecord.Id.START;
    }

    private boolean isTooOld(HoldKey key) {
        WallClock clock = recorder.clock();
        return precedesToken(key.id().position())
                || (query.sinceMillis() != 0
                        && clock.isExact(key.endedMillis())
                        && clock.toEpoch(key.endedMillis()) < query.sinceMillis());
    }

    private boolean precedesToken(long position) {
        return position <= query.token() - LogPosition.MAX_BATCH;
    }

    private void consider(HoldRecord hold) throws IOException {
        if (query.matches(hold)) {
            add(hold);
            ended++;
            HoldRecord next = query.token() == 0 ? null : next(hold);
            if (next != null) {
                add(recorder.clock().toEpoch(next));
            }
        }
    }

    /**
     * Returns the first hold of the lock that was granted after this one ended, if any is known.
     */
    private @Nullable HoldRecord next(HoldRecord hold) throws IOException {
        List<HoldRecord> later =
                new ArrayList<>(CurrentHolds.read(log, List.of(hold.name())).holds());
        try (HoldStore.Cursor holds =
                recorder.store().scan(hold.name().value(), hold.id(), false)) {
            for (int count = 0; count < MAX_SUCCESSORS && holds.key() != null; count++) {
                later.add(holds.hold());
                holds.advance();
            }
        }
        return later.stream()
                .filter(each -> each.token() >= hold.firstTokenAfter())
                .min(Comparator.comparingLong(HoldRecord::token))
                .orElse(null);
    }

    private void add(HoldRecord hold) {
        if (found.add(hold)) {
            bytes += FIXED_BYTES + MAX_BYTES_PER_CHAR * hold.textLength();
        }
    }

    private List<HistoryGap> gaps() {
        List<HistoryGap> gaps = new ArrayList<>();
        HistoryGap counted = null;
        for (HistoryGap each : recorder.gapsUpTo(current.position(), current.clockMillis())) {
            HistoryGap gap = recorder.clock().toEpoch(each);
            if (!concernsQuery(gap)) {
                continue;
            }
            if (gap.kind() != Kind.COUNTED) {
                gaps.add(gap);
            } else {
                counted = counted == null ? gap : counted.span(gap, counted.count() + gap.count());
            }
        }
        if (counted != null) {
            gaps.add(counted);
        }
        if (omitsCurrent && !query.isLostOnly()) {
            gaps.add(new HistoryGap(Kind.STILL_HELD, 0, 0, 0, 0, 0));
        }
        return gaps;
    }

    /** A hold that ended in a gap may have begun at any time before it, unless it was short. */
    private boolean concernsQuery(HistoryGap gap) {
        if (precedesToken(gap.lastPosition())
                || (gap.toMillis() != 0 && gap.toMillis() < query.sinceMillis())) {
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
