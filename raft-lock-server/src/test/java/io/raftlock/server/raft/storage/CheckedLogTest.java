package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;

import io.raftlock.server.metrics.Histogram;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.group.StoredFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class CheckedLogTest {
    @TempDir Path root;

    private final Failures failures =
            new Failures(
                    (what, cause) -> {
                        throw new AssertionError(what, cause);
                    });

    private LogStorage log;

    @BeforeEach
    void open() {
        log = StoredFiles.open(new CheckedLog(directory(), failures, new Histogram()));
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    private void openAgain() {
        close();
        open();
    }

    private Path directory() {
        return root.resolve("log");
    }

    private static LogEntry entry(long index, String text) {
        return StoredFiles.entry(index, text.getBytes(StandardCharsets.UTF_8));
    }

    private void write(long from, long to, String text) {
        for (long index = from; index <= to; index++) {
            assertThat(log.appendEntries(List.of(entry(index, text)))).isEqualTo(1);
        }
    }

    private String textAt(long index) {
        return StandardCharsets.UTF_8.decode(log.getEntry(index).getData().duplicate()).toString();
    }

    @Test
    void theLastEntriesAreNotReadFromDisk() {
        write(1, 100, "old");
        LogEntry last = entry(101, "new");
        log.appendEntries(List.of(last));
        assertThat(log.getEntry(101)).isSameAs(last);
        assertThat(textAt(1)).isEqualTo("old");
    }

    // -- truncation

    @Test
    void truncatedEntriesAreGoneEvenIfTheyWereWrittenLast() {
        write(1, 5, "old");
        log.truncateSuffix(3);
        assertThat(log.getEntry(4)).isNull();
        assertThat(log.getEntry(5)).isNull();
        write(4, 4, "new");
        assertThat(textAt(3)).isEqualTo("old");
        assertThat(textAt(4)).isEqualTo("new");
        assertThat(log.getEntry(5)).isNull();
        openAgain();
        assertThat(log.getLastLogIndex()).isEqualTo(4);
    }

    /** The engine has let the reader start, and stops the node if the entry is missing. */
    @Test
    void whoWasAboutToReadAnEntryWhenTheLogWasCutFindsIt() {
        write(1, 40, "old");
        log.truncatePrefix(11);
        assertThat(textAt(1)).isEqualTo("old");
        assertThat(textAt(10)).isEqualTo("old");
        log.truncatePrefix(21);
        assertThat(log.getFirstLogIndex()).isEqualTo(11);
        assertThat(log.getEntry(10)).isNull();
        assertThat(textAt(11)).isEqualTo("old");
        openAgain();
        assertThat(log.getFirstLogIndex()).isEqualTo(11);
        assertThat(log.getLastLogIndex()).isEqualTo(40);
    }

    @Test
    void aLogThatEndsBeforeASnapshotContinuesAfterItWithoutAGap() {
        write(1, 40, "old");
        log.truncatePrefix(101);
        assertThat(log.getFirstLogIndex()).isEqualTo(101);
        assertThat(log.getLastLogIndex()).isZero();
        openAgain();
        assertThat(log.getFirstLogIndex()).isEqualTo(101);
        write(101, 102, "new");
        log.truncatePrefix(102);
        openAgain();
        assertThat(log.getFirstLogIndex()).isEqualTo(101);
        assertThat(log.getLastLogIndex()).isEqualTo(102);
    }

    // -- a log that a snapshot has replaced

    @Test
    void aResetLogIsEmptyAndContinuesAtTheGivenIndex() {
        write(1, 50, "old");
        log.reset(21);
        for (int look = 0; look < 2; look++) {
            assertThat(log.getFirstLogIndex()).isEqualTo(21);
            assertThat(log.getLastLogIndex()).isZero();
            assertThat(log.getEntry(21)).isNull();
            openAgain();
        }
        write(21, 22, "new");
        assertThat(textAt(21)).isEqualTo("new");
        assertThat(log.getLastLogIndex()).isEqualTo(22);
    }

    @Test
    void anEntryOfTermZeroFromAnEarlierVersionIsDropped() {
        write(1, 5, "old");
        close();
        LogStorage earlier = StoredFiles.openLog(directory());
        earlier.reset(21);
        assertThat(earlier.getLastLogIndex()).isEqualTo(21);
        assertThat(earlier.getEntry(21).getId().getTerm()).isZero();
        earlier.shutdown();
        open();
        assertThat(log.getFirstLogIndex()).isEqualTo(21);
        assertThat(log.getLastLogIndex()).isZero();
    }

    // -- other versions

    @Test
    void theEnginesOwnStorageAndThisOneReadEachOthersLogs() {
        LogEntry members = new LogEntry(EnumOutter.EntryType.ENTRY_TYPE_CONFIGURATION);
        members.setId(new LogId(31, 2));
        members.setPeers(List.of(new PeerId("a", 1), new PeerId("b", 2)));
        write(1, 30, "new");
        log.appendEntries(List.of(members, entry(32, "new")));
        log.truncatePrefix(11);
        log.truncatePrefix(12);
        close();
        LogStorage earlier = StoredFiles.openLog(directory());
        assertThat(earlier.getFirstLogIndex()).isEqualTo(11);
        assertThat(earlier.getLastLogIndex()).isEqualTo(32);
        assertThat(earlier.getEntry(31).getPeers()).isEqualTo(members.getPeers());
        earlier.truncatePrefix(21);
        earlier.appendEntry(entry(33, "old"));
        earlier.shutdown();

        ConfigurationManager found = new ConfigurationManager();
        log = new CheckedLog(directory(), failures, new Histogram());
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("stored-files");
        options.setConfigurationManager(found);
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        assertThat(log.init(options)).isTrue();
        assertThat(found.getLastConfiguration().getConf().listPeers())
                .isEqualTo(members.getPeers());
        assertThat(found.getLastConfiguration().getId()).isEqualTo(new LogId(31, 2));
        assertThat(log.getFirstLogIndex()).isEqualTo(21);
        assertThat(textAt(33)).isEqualTo("old");
        assertThat(log.getEntry(20)).isNull();
    }

    // -- a log that does not open

    private boolean isOpened(CheckedLog opened) {
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("stored-files");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        return opened.init(options);
    }

    /** RocksDB opens such a log without an error, but finds no entries. */
    @Test
    void aLogWhoseLastEntriesAreUnreadableDoesNotLookEmpty() throws IOException {
        write(1, 5, "old");
        openAgain();
        close();
        Path table = StoredFiles.find(directory(), ".sst");
        StoredFiles.flipBit(table, 10);
        assertThat(isOpened(new CheckedLog(directory(), failures, new Histogram()))).isFalse();
        assertThat(failures.startFailed().what()).contains("is damaged", "Rebuild a node");
        StoredFiles.flipBit(table, 10);
        open();
        assertThat(log.getLastLogIndex()).isEqualTo(5);
    }

    @Test
    void aLogOnAFullDiskIsNotReportedAsDamaged() throws IOException {
        close();
        Path full = Path.of("/proc/self");
        CheckedLog nowhere = new CheckedLog(full.resolve("log"), failures, new Histogram());
        assertThat(isOpened(nowhere)).isFalse();
        assertThat(failures.startFailed().what())
                .contains("cannot be opened", "the disk is full", "0 MiB free", "free up space")
                .doesNotContain("damaged");
        assertThat(Files.exists(full.resolve("log"))).isFalse();
        open();
    }
}
