package io.raftlock.server.history;

import static io.raftlock.server.history.Holds.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.raft.engine.Engine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * A history store that release 0.3.0 wrote opens with all its contents. A node replaces a store
 * that it cannot read, so an incompatible change would erase the history during an upgrade.
 *
 * <p>Half of the holds are in a table file, and half in RocksDB's log. Never rewrite the store: add
 * another for a new format.
 */
class GoldenStoreTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/history/format-1.zip");

    // The constants of 0.3.0, by name, so that adding one does not change what is expected.
    private static final List<String> SPACES =
            List.of("LOST", "LONG", "SHORT", "BUSY", "OFTEN_LOST");
    private static final List<String> KINDS =
            List.of("MUTEX", "READ", "WRITE", "SEMAPHORE", "KEY", "RESERVATION");
    private static final List<String> OUTCOMES =
            List.of(
                    "RELEASED",
                    "SESSION_CLOSED",
                    "SESSION_EXPIRED",
                    "TIME_LIMIT",
                    "FORCED",
                    "EXPIRED",
                    "CANCELLED",
                    "DETACHED",
                    "TAKEN_UP",
                    "REPLACED",
                    "GAVE_UP");
    private static final List<String> GAPS =
            List.of(
                    "NOT_RECORDED",
                    "DELETED_LOST",
                    "DELETED_LONG",
                    "DELETED_SHORT",
                    "DELETED_BUSY",
                    "DELETED_OFTEN_LOST",
                    "COUNTED");

    private static final int HOLDS_PER_SPACE = 4;
    private static final List<HoldRecord> HOLDS =
            IntStream.range(0, SPACES.size() * HOLDS_PER_SPACE)
                    .mapToObj(GoldenStoreTest::hold)
                    .toList();

    @TempDir private Path folder;

    private StoreKeeper keeper;
    private HoldStore store;

    @BeforeEach
    void open() throws Exception {
        Engine.prepareStorage(folder);
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(GOLDEN))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                Files.copy(zip, folder.resolve(file.getName()));
            }
        }
        keeper = new StoreKeeper(folder, 2 << 20);
        keeper.open("cluster");
        store = keeper.current().store();
    }

    @AfterEach
    void close() {
        keeper.close();
    }

    @Test
    void everyHoldIsInItsSpace() throws IOException {
        int first = 0;
        for (String space : SPACES) {
            assertThat(read(store.scan(Space.valueOf(space), HoldRecord.Id.START, false)))
                    .as(space)
                    .isEqualTo(HOLDS.subList(first, first + HOLDS_PER_SPACE));
            first += HOLDS_PER_SPACE;
        }
    }

    @Test
    void everyHoldIsFoundByItsName() throws IOException {
        for (LockName name : HOLDS.stream().map(HoldRecord::name).distinct().toList()) {
            assertThat(read(store.scan(name.value(), HoldRecord.Id.START, false)))
                    .isEqualTo(HOLDS.stream().filter(hold -> hold.name().equals(name)).toList());
        }
    }

    @Test
    void theCheckpointIsKept() throws IOException {
        assertThat(store.checkpoint()).isEqualTo(checkpoint());
    }

    private static List<HoldRecord> read(HoldStore.Cursor cursor) throws IOException {
        List<HoldRecord> holds = new ArrayList<>();
        try (cursor) {
            for (; cursor.key() != null; cursor.advance()) {
                HoldRecord hold = cursor.hold();
                // Searches filter by the key alone, which is the same in every space.
                assertThat(cursor.key()).isEqualTo(HoldKey.parse(HoldKey.of(Space.LOST, hold)));
                holds.add(hold);
            }
        }
        return holds;
    }

    private static HoldRecord hold(int index) {
        return new HoldRecord(
                new HoldRecord.Id(position(100L + index), index % 2),
                new LockName("orders/ä" + index % 3),
                HoldRecord.Kind.valueOf(KINDS.get(index % KINDS.size())),
                position(50L + index),
                position(50L + index) + 7,
                new SessionId(0x1001L + index),
                new ClientMetadata("worker", "host-1", 4711),
                "billing",
                "nightly job",
                10_000L + index,
                20_000L + index,
                false,
                HoldRecord.Outcome.valueOf(OUTCOMES.get(index % OUTCOMES.size())),
                "alice",
                "hung");
    }

    private static Checkpoint checkpoint() {
        return new Checkpoint(
                "cluster",
                position(200),
                3,
                30_000,
                IntStream.rangeClosed(1, SPACES.size())
                        .mapToObj(code -> new Checkpoint.Usage(code, 1_000L + code))
                        .toList(),
                GAPS.stream()
                        .map(HistoryGap.Kind::valueOf)
                        .map(kind -> new HistoryGap(kind, position(1), position(9), 100, 900, 5))
                        .toList(),
                List.of(
                        new Checkpoint.Offset(50, 1_798_000_000_000L),
                        new Checkpoint.Offset(15_000, 1_798_000_000_250L)));
    }
}
