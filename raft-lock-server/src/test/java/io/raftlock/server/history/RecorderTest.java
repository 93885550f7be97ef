package io.raftlock.server.history;

import static io.raftlock.server.history.Holds.entry;
import static io.raftlock.server.history.Holds.hold;
import static io.raftlock.server.history.Holds.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import static java.util.stream.Collectors.joining;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.engine.Engine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** What is stored, what is found again, and what is admitted to be missing. */
class RecorderTest {
    private static final long SIZE_BYTES = 2 << 20;
    private static final long EPOCH = 1_800_000_000_000L;

    private static final LeaderLog NO_LOCKS =
            new LeaderLog() {
                @Override
                public void propose(long term, Command command, Consumer<Verdict> verdict) {
                    throw new AssertionError("a search proposes nothing");
                }

                @Override
                public void confirmLeadership(Consumer<Boolean> confirmed) {
                    confirmed.accept(true);
                }

                @Override
                public int formatOfAll() {
                    return 0;
                }

                @Override
                public <T> T read(Function<LockStateMachine, T> reader) {
                    return reader.apply(new LockStateMachine());
                }
            };

    @TempDir private Path folder;

    private StoreKeeper keeper;
    private long index;
    private long term = 1;
    private long clockMillis = 100_000;

    @BeforeEach
    void start() throws Exception {
        Engine.prepareStorage(folder);
        open("cluster");
        announce(0, EPOCH);
    }

    @AfterEach
    void close() {
        keeper.close();
    }

    private void open(String clusterId) throws IOException {
        keeper = new StoreKeeper(folder, SIZE_BYTES);
        keeper.open(clusterId);
    }

    private void restart() throws IOException {
        keeper.current().commit();
        keeper.close();
        open("cluster");
    }

    private void announce(long afterMillis, long offsetMillis) throws IOException {
        AppliedEntry entry = entry(++index, term, clockMillis);
        entry.announcement = new Command.AnnounceClock(afterMillis, offsetMillis);
        keeper.current().record(entry);
    }

    /** Records a hold that ends a millisecond after the last one. */
    private HoldRecord end(String name, long heldMillis, Outcome outcome) throws IOException {
        clockMillis++;
        HoldRecord hold = hold(++index, name, clockMillis - heldMillis, clockMillis, outcome);
        keeper.current().record(entry(index, term, clockMillis, hold));
        return hold;
    }

    private static HistoryQuery named(String name) {
        return new HistoryQuery(name, false, 0, 0, "", 0, false);
    }

    private static HistoryQuery all() {
        return new HistoryQuery("", true, 0, 0, "", 0, false);
    }

    private Search.Page page(HistoryQuery query, HoldRecord.Id cursor, int most)
            throws IOException {
        keeper.current().commit();
        return new Search(
                        keeper.current(),
                        NO_LOCKS,
                        new Request.ReadHistory("", query, cursor, most, false),
                        name -> !name.startsWith("hidden"),
                        new CurrentHolds(position(index), clockMillis, List.of(), true))
                .run();
    }

    private List<HoldRecord> find(HistoryQuery query) throws IOException {
        List<HoldRecord> found = new ArrayList<>();
        HoldRecord.Id cursor = HoldRecord.Id.OPEN;
        while (!cursor.equals(HoldRecord.Id.START)) {
            Search.Page page = page(query, cursor, 7);
            assertThat(page.cursor()).isLessThan(cursor);
            found.addAll(page.holds());
            cursor = page.cursor();
        }
        return found;
    }

    private List<HistoryGap> gaps(HistoryQuery query) throws IOException {
        return page(query, HoldRecord.Id.OPEN, 1).gaps();
    }

    @Test
    void pagesListEachVisibleHoldOnceAndNewestFirst() throws IOException {
        List<HoldRecord.Id> visible = new ArrayList<>();
        for (int at = 0; at < 30; at++) {
            Outcome outcome = at % 5 == 0 ? Outcome.FORCED : Outcome.RELEASED;
            visible.add(0, end("a" + at % 2, at % 3 * 1_000L, outcome).id());
            end("hidden", 1, Outcome.FORCED);
        }

        assertThat(find(all())).extracting(HoldRecord::id).isEqualTo(visible);
        assertThat(find(named("a0"))).hasSize(15);
        assertThat(find(named("a"))).isEmpty();
        assertThat(find(new HistoryQuery("a", true, 0, 0, "", 0, true))).hasSize(6);
        assertThat(find(new HistoryQuery("", true, 0, 0, "other", 0, false))).isEmpty();
        assertThat(gaps(all())).isEmpty();
    }

    @Test
    void aMomentSelectsTheHoldThatSpannedIt() throws IOException {
        end("a", 10, Outcome.RELEASED);
        clockMillis += 60_000;
        HoldRecord spanning = end("a", 50_000, Outcome.RELEASED);
        clockMillis += 60_000;
        end("a", 10, Outcome.RELEASED);
        long moment = EPOCH + spanning.beganMillis() + 20_000;

        assertThat(find(new HistoryQuery("a", false, moment, moment, "", 0, false)))
                .extracting(HoldRecord::id)
                .containsExactly(spanning.id());
    }

    @Test
    void aTokenLeadsToItsHoldAndTheNextOfThatLock() throws IOException {
        end("a", 10, Outcome.RELEASED);
        HoldRecord stale = end("a", 10, Outcome.SESSION_EXPIRED);
        end("b", 10, Outcome.RELEASED);
        HoldRecord next = end("a", 10, Outcome.RELEASED);
        end("a", 10, Outcome.RELEASED);

        assertThat(find(new HistoryQuery("", true, 0, 0, "", stale.token(), false)))
                .extracting(HoldRecord::id)
                .containsExactly(next.id(), stale.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextHoldIsFoundByItsTicketEvenIfItEndedFirst(boolean endsFirst) throws IOException {
        index = 10;
        HoldRecord before = endWithToken(Holds.position(2), Outcome.RELEASED);
        HoldRecord early = endsFirst ? endWithToken(Holds.position(4), Outcome.RELEASED) : before;
        HoldRecord stale = endWithToken(Holds.position(3), Outcome.SESSION_EXPIRED);
        HoldRecord next = endsFirst ? early : endWithToken(Holds.position(4), Outcome.RELEASED);
        endWithToken(Holds.position(5), Outcome.RELEASED);

        assertThat(find(new HistoryQuery("", true, 0, 0, "", stale.token(), false)))
                .extracting(HoldRecord::id)
                .containsExactlyInAnyOrder(next.id(), stale.id());
    }

    private HoldRecord endWithToken(long token, Outcome outcome) throws IOException {
        HoldRecord hold = hold(++index, token, "a", clockMillis, ++clockMillis, outcome);
        keeper.current().record(entry(index, term, clockMillis, hold));
        return hold;
    }

    @Test
    void aReplayDoublesNothingAndKeepsItsTimes() throws IOException {
        HoldRecord lost = end("a", 10, Outcome.SESSION_EXPIRED);
        restart();
        keeper.current().record(entry(index, term, clockMillis, lost));

        assertThat(find(all()))
                .extracting(HoldRecord::endedMillis, HoldRecord::isEstimated)
                .containsExactly(tuple(EPOCH + lost.endedMillis(), false));
        assertThat(gaps(all())).isEmpty();
    }

    @Test
    void eachTermHasItsOwnOffsetAndATermWithoutOneIsEstimated() throws IOException {
        HoldRecord first = end("a", 1, Outcome.RELEASED);
        term++;
        HoldRecord second = end("a", 0, Outcome.RELEASED);
        term++;
        HoldRecord third = end("a", 0, Outcome.RELEASED);
        announce(second.endedMillis(), EPOCH + 3_600_000);

        assertThat(find(all()))
                .extracting(HoldRecord::endedMillis, HoldRecord::isEstimated)
                .containsExactly(
                        tuple(EPOCH + 3_600_000 + third.endedMillis(), false),
                        tuple(EPOCH + 3_600_000 + second.endedMillis(), true),
                        tuple(EPOCH + first.endedMillis(), false));
    }

    @Test
    void entriesThatNeverArrivedAreAGapAlsoAtTheEnd() throws IOException {
        index += 5;
        end("a", 10, Outcome.RELEASED);
        restart();
        index += 3;

        assertThat(gaps(all()))
                .extracting(HistoryGap::kind, HistoryGap::afterPosition, HistoryGap::lastPosition)
                .containsExactly(
                        tuple(Kind.NOT_RECORDED, position(1), position(6)),
                        tuple(Kind.NOT_RECORDED, position(7), position(10)));
    }

    @Test
    void manyGapsAreJoinedButNoneIsForgotten() throws IOException {
        List<Long> skipped = new ArrayList<>();
        for (int count = 0; count < 3 * Gaps.MAX_PER_KIND; count++) {
            skipped.add(position(++index));
            end("a", 10, Outcome.RELEASED);
        }
        List<HistoryGap> gaps = gaps(all());

        assertThat(gaps).hasSize(Gaps.MAX_PER_KIND);
        assertThat(skipped)
                .allMatch(
                        at ->
                                gaps.stream()
                                        .anyMatch(
                                                gap ->
                                                        gap.afterPosition() < at
                                                                && at <= gap.lastPosition()));
    }

    @Test
    @Tag("slow")
    void busyLocksPushOutNeitherLastNightsJobNorALossNorTheHoldAfterIt() throws IOException {
        end("nightly", 60_000, Outcome.RELEASED);
        end("paused", 60_000, Outcome.SESSION_EXPIRED);
        restart();
        for (int count = 0; count < 15_000; count++) {
            end("slow", 2_000, Outcome.RELEASED);
            end("careless", 1, Outcome.TIME_LIMIT);
            end("order/" + count, 1, Outcome.RELEASED);
        }
        end("paused", 1, Outcome.RELEASED);

        assertThat(find(named("nightly"))).hasSize(1);
        assertThat(find(named("paused"))).hasSize(2);
        assertThat(gaps(all()))
                .extracting(HistoryGap::kind)
                .contains(Kind.DELETED_BUSY, Kind.DELETED_OFTEN_LOST, Kind.COUNTED)
                .doesNotContain(Kind.DELETED_LOST, Kind.DELETED_LONG, Kind.NOT_RECORDED);
    }

    @Test
    @Tag("slow")
    void aBusyFamilyDoesNotPushOutLastNightsJob() throws IOException {
        end("nightly", 60_000, Outcome.RELEASED);
        for (int count = 0; count < 25_000; count++) {
            end("orders/" + count, 1_100, Outcome.RELEASED);
        }

        assertThat(find(named("nightly"))).hasSize(1);
        assertThat(gaps(all())).extracting(HistoryGap::kind).containsExactly(Kind.DELETED_BUSY);
    }

    @Test
    @Tag("slow")
    void oneClassOfHoldsUsesTheRoomThatOthersAndCompressionLeave() throws IOException {
        for (int count = 0; count < 8_000; count++) {
            end("orders/" + count, 1_100, Outcome.RELEASED);
        }

        assertThat(gaps(all())).isEmpty();
        assertThat(keeper.current().store().checkpoint().usage())
                .anyMatch(usage -> usage.bytes() > SIZE_BYTES / 2);
    }

    @Test
    void aWallClockThatWasSetBackHidesNoEarlierHoldOrGap() throws IOException {
        long sinceMillis = EPOCH + clockMillis - 60_000;
        HoldRecord before = end("a", 1, Outcome.RELEASED);
        clockMillis += 5_000;
        index += 5;
        announce(clockMillis - 1_000, EPOCH - Duration.ofHours(2).toMillis());
        HoldRecord across = end("a", 2_000, Outcome.RELEASED);
        announce(clockMillis, EPOCH);
        HoldRecord after = end("a", 0, Outcome.RELEASED);
        HistoryQuery recent = new HistoryQuery("a", false, sinceMillis, 0, "", 0, false);

        assertThat(find(recent))
                .extracting(HoldRecord::id)
                .containsExactly(after.id(), across.id(), before.id());
        assertThat(gaps(recent)).extracting(HistoryGap::kind).containsExactly(Kind.NOT_RECORDED);
    }

    @Test
    void holdsExpireByElapsedTimeWhateverTheWallClockShowed() throws IOException {
        announce(clockMillis, 1);
        end("a", 0, Outcome.RELEASED);
        announce(clockMillis, EPOCH + Duration.ofDays(365).toMillis());
        end("a", 0, Outcome.RELEASED);

        keeper.current().expire(60_000, 59_000);
        assertThat(find(all())).hasSize(2);
        keeper.current().expire(60_000, 61_000);
        assertThat(find(all())).isEmpty();
    }

    @Test
    @Tag("slow")
    void aFloodOfLargeHoldsStaysWithinTheSizeOnDisk() throws IOException {
        assertFloodFits(0, 15_000);
    }

    /** This is when the estimate of the compression is furthest off. */
    @Test
    @Tag("long")
    void soDoesAFullStoreWhoseHoldsStopCompressing() throws IOException {
        assertFloodFits(30_000, 30_000);
    }

    private void assertFloodFits(int compressibleHolds, int randomHolds) throws IOException {
        long sizeBytes = 16 << 20;
        Path directory = folder.resolve("flood");
        Random random = new Random(1);
        long peakBytes = 0;
        try (Recorder recorder = Recorder.open(directory, sizeBytes)) {
            for (int at = 1; at <= compressibleHolds + randomHolds; at++) {
                String name =
                        at <= compressibleHolds
                                ? "x".repeat(490) + at
                                : random.ints(500, '!', '~')
                                        .mapToObj(Character::toString)
                                        .collect(joining());
                Outcome outcome = at % 2 == 0 ? Outcome.RELEASED : Outcome.SESSION_EXPIRED;
                recorder.record(entry(at, 1, at + 5_000, hold(at, name, at, at + 5_000, outcome)));
                if (at % 100 == 0) {
                    File[] files = directory.toFile().listFiles();
                    peakBytes = Math.max(peakBytes, Stream.of(files).mapToLong(File::length).sum());
                }
            }
        }

        assertThat(peakBytes).isBetween(sizeBytes / 8, sizeBytes);
    }

    @Test
    void shortHoldsBeyondTheBudgetAreCountedAndRareLocksComeFirst() throws IOException {
        for (int count = 0; count < 2_000; count++) {
            end("hot", 0, Outcome.RELEASED);
        }
        end("rare", 0, Outcome.RELEASED);

        assertThat(find(named("rare"))).hasSize(1);
        assertThat(gaps(all()))
                .extracting(HistoryGap::kind, HistoryGap::count)
                .containsExactly(tuple(Kind.COUNTED, 2_000L - find(named("hot")).size()));
        assertThat(gaps(new HistoryQuery("", true, 0, 0, "", 0, true))).isEmpty();
    }

    @Test
    void oldHoldsExpireAndOnlyQueriesThatReachBackAreTold() throws IOException {
        end("a", 5_000, Outcome.RELEASED);
        clockMillis += 60_000;
        HoldRecord recent = end("a", 5_000, Outcome.RELEASED);
        long limit = EPOCH + recent.beganMillis();
        keeper.current().expire(30_000, 0);

        assertThat(find(named("a"))).extracting(HoldRecord::id).containsExactly(recent.id());
        assertThat(gaps(all())).extracting(HistoryGap::kind).containsExactly(Kind.DELETED_LONG);
        assertThat(gaps(new HistoryQuery("", true, limit, 0, "", 0, false))).isEmpty();
    }

    @Test
    void aDamagedStoreIsReplacedAndWhatItHadIsAGap() throws IOException {
        end("a", 10, Outcome.FORCED);
        restart();
        keeper.close();
        Files.writeString(folder.resolve("CURRENT"), "garbage");
        open("cluster");
        HoldRecord later = end("a", 10, Outcome.FORCED);

        assertThat(find(all())).extracting(HoldRecord::id).containsExactly(later.id());
        assertThat(gaps(all()))
                .extracting(HistoryGap::afterPosition, HistoryGap::lastPosition)
                .containsExactly(tuple(0L, position(2)));
    }

    @Test
    void theStoreOfAnotherClusterIsReplaced() throws IOException {
        end("a", 10, Outcome.FORCED);
        restart();
        keeper.close();
        open("another");

        assertThat(find(all())).isEmpty();
    }

    @Test
    void theHoldAfterALossInABusyFamilyIsKeptAcrossARestart() throws IOException {
        for (int i = 0; i < 2_000; i++) {
            end("orders/" + i, 1, Outcome.SESSION_EXPIRED);
        }
        restart();
        for (int i = 0; i < 5_000; i++) {
            end("orders/" + (2_000 + i), 1, Outcome.RELEASED);
        }

        // Only a fraction of a flood of short holds is stored.
        for (int i = 1_980; i < 2_000; i++) {
            HoldRecord next = end("orders/" + i, 1, Outcome.RELEASED);
            assertThat(find(named("orders/" + i))).extracting(HoldRecord::id).contains(next.id());
        }
    }
}
