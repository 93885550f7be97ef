package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;

import io.raftlock.harness.host.Folders;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.storage.CheckedLog;
import io.raftlock.server.raft.storage.DataDirectory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Damages and inspects the files of a stopped node. */
public final class StoredFiles {
    private static final String READERS = "stored-files";

    private StoredFiles() {}

    /** Returns the newest file with that suffix. */
    public static Path find(Path directory, String ending) throws IOException {
        return Folders.walk(directory).stream()
                .filter(Files::isRegularFile)
                .filter(file -> file.toString().endsWith(ending))
                .max(Comparator.comparing(Path::toString))
                .orElseThrow();
    }

    /** WAL files are preallocated, so they can end with zeros. */
    public static long lengthOfContent(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }

    public static void flipBit(Path file, long at) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int before = open.read();
            open.seek(at);
            open.write(before ^ 1);
        }
    }

    /** Truncates the file, as a crash does. */
    public static void cutOff(Path file, long bytes) throws IOException {
        long kept = lengthOfContent(file) - bytes;
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(kept);
        }
    }

    /** Zeroes the last sectors that were written, as a power cut does. */
    public static void zeroSectors(Path file, long bytes) throws IOException {
        long end = lengthOfContent(file);
        long from = (end - bytes) / 512 * 512;
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(from);
            open.write(new byte[(int) (end - from)]);
        }
    }

    /** Returns a checksum of each file, by its path. */
    public static Map<String, Long> checksums(Path directory) throws IOException {
        Map<String, Long> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                CRC32C checksum = new CRC32C();
                checksum.update(Files.readAllBytes(file));
                checksums.put(directory.relativize(file).toString(), checksum.getValue());
            }
        }
        return checksums;
    }

    public static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** Durably creates the files that a log needs around it, with a new disk id. */
    public static Path createDataDirectory(Path root) throws IOException {
        try (DataDirectory directory = DataDirectory.open(root, READERS, "n1")) {
            Files.writeString(
                    directory.meta().resolve("vote"),
                    "any",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.SYNC);
            directory.saveMembership("disk=" + UUID.randomUUID() + "\n");
            return root;
        } catch (NodeStartException failure) {
            throw new IOException(failure);
        }
    }

    /** Opens the log as the engine does, without checking it for damage. */
    public static LogStorage openLog(Path log) {
        return open(new RocksDBLogStorage(log.toString(), withoutStatistics()));
    }

    static RaftOptions withoutStatistics() {
        RaftOptions raft = new RaftOptions();
        raft.setOpenStatistics(false);
        return raft;
    }

    public static LogStorage open(LogStorage storage) {
        assertThat(init(storage)).as("log opens").isTrue();
        return storage;
    }

    public static boolean tryOpen(CheckedLog log) {
        return init(log);
    }

    /** Appends an entry of term 1, and returns whether it is on disk. */
    public static boolean append(CheckedLog log, long index, byte[] data) {
        return log.appendEntry(entry(index, data));
    }

    private static boolean init(LogStorage storage) {
        try {
            Engine.prepareStorage(Path.of("target"));
        } catch (NodeStartException impossible) {
            throw new AssertionError(impossible);
        }
        Engine.callbacks(READERS);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId(READERS);
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        return storage.init(options);
    }

    /** Returns an entry of term 1. */
    public static LogEntry entry(long index, byte[] data) {
        LogEntry entry = new LogEntry(EnumOutter.EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, 1));
        entry.setData(ByteBuffer.wrap(data));
        return entry;
    }

    /** Returns the indexes between the first and the last entry that have no entry. */
    static List<Long> holesIn(Path log) {
        LogStorage storage = openLog(log);
        try {
            return LongStream.rangeClosed(storage.getFirstLogIndex(), storage.getLastLogIndex())
                    .filter(index -> storage.getEntry(index) == null)
                    .boxed()
                    .toList();
        } finally {
            storage.shutdown();
        }
    }
}
