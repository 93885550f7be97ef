package io.raftlock.server.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Checks that RocksDB's write-ahead log still has everything that was ever synced to it. RocksDB
 * itself mistakes some damage for the end of the log and drops what follows; on other damage it
 * loops forever.
 *
 * <p>The only tolerated defect is a torn last write: its record is incomplete, and nothing follows
 * it. If another record follows, the incomplete record must have been synced, and its entries may
 * have been acknowledged. The one exception is an unsynced write that earlier raft-lock versions
 * made; see {@link #isUnsyncedTruncation}.
 *
 * <p>A write is torn if the file ends within it, or if one of its sectors is still all zeros. Such
 * a sector was never written, since the file is preallocated with zeros (see {@link WalRoom}) and a
 * disk writes whole sectors. This is also etcd's rule. RocksDB does not apply it, so a torn write
 * is truncated before RocksDB opens the log.
 */
final class WalCheck {
    /** The names are increasing numbers of six digits or more. */
    private static final Pattern NAME = Pattern.compile("[0-9]{1,18}\\.log");

    // Records are stored in blocks and never cross a block boundary. Layout: masked CRC32C of type
    // and payload (4 bytes), length of the payload (2), type (1), payload.
    static final int BLOCK = 32 * 1024;
    static final int HEADER = 7;
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;
    private static final int CRC_MASK = 0xa282ead8;
    private static final int CRC_ROTATION = 15;

    private static final int SECTOR = 512;

    // Record types: a full record, or the first, middle or last fragment of one that spans blocks.
    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int MIDDLE = 3;
    private static final int LAST = 4;

    // A record's payload is a write batch: a sequence number and a count, then for each write its
    // type, its column family (unless it is the default) and its length-prefixed keys.
    private static final int BATCH_HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int DELETE_RANGE_BYTES = BATCH_HEADER_BYTES + 1 + 2 * (1 + Long.BYTES);
    private static final int FAMILY_DELETE_RANGE_BYTES = DELETE_RANGE_BYTES + 1;
    private static final int FAMILY_DELETE_RANGE_TYPE = 0x0e;

    private final ByteBuffer bytes;

    /** The end of the last complete record, with all its fragments. */
    private int endOfRecords;

    /** The start of the first incomplete fragment. */
    private final int endOfIntactFragments;

    /** The offset at which the trailing zeros begin. */
    private final int endOfContent;

    WalCheck(ByteBuffer bytes) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
        endOfIntactFragments = readRecords();
        endOfContent = findTrailingZeros();
    }

    /**
     * The state of the files in a directory.
     *
     * @param damage a description for the operator, if there is any damage
     * @param tornFiles undamaged files that end with a torn write, each with the offset of that
     *     write
     * @param hasUnwrittenSectors whether a torn write has a hole, so that RocksDB cannot read its
     *     file before that is truncated
     */
    record Result(
            Optional<String> damage, Map<Path, Integer> tornFiles, boolean hasUnwrittenSectors) {
        Result {
            tornFiles = Map.copyOf(tornFiles);
        }

        /** Truncates the files before their torn writes. */
        void truncateTornWrites() throws IOException {
            for (Map.Entry<Path, Integer> tornFile : tornFiles.entrySet()) {
                try (FileChannel file =
                        FileChannel.open(tornFile.getKey(), StandardOpenOption.WRITE)) {
                    file.truncate(tornFile.getValue());
                    file.force(true);
                }
            }
        }
    }

    /**
     * Checks the log in the given directory without changing it. Starts with the newest file, and
     * stops at the first damage found.
     */
    static Result check(Path directory) throws IOException {
        List<Path> files = filesOf(directory);
        Map<Path, Integer> tornFiles = new HashMap<>();
        boolean hasLaterRecords = false;
        boolean hasUnwrittenSectors = false;
        for (int i = files.size() - 1; i >= 0; i--) {
            Path file = files.get(i);
            WalCheck check = new WalCheck(read(file));
            OptionalLong damage = check.damage(hasLaterRecords);
            if (damage.isPresent()) {
                String message =
                        "file %s is damaged at byte %s"
                                .formatted(file.getFileName(), damage.getAsLong());
                return new Result(Optional.of(message), Map.of(), false);
            }
            if (check.isIncomplete()) {
                tornFiles.put(file, check.endOfRecords);
                hasUnwrittenSectors |= !check.isCutOff();
            }
            hasLaterRecords |= check.endOfIntactFragments > 0;
        }
        return new Result(Optional.empty(), tornFiles, hasUnwrittenSectors);
    }

    /** Returns the files of the log, the newest last. */
    static List<Path> filesOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted(
                            Comparator.comparingInt((Path file) -> file.toString().length())
                                    .thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    private static ByteBuffer read(Path file) throws IOException {
        if (Platform.IS_WINDOWS) {
            // A mapped file could be neither truncated nor deleted until the garbage collector ran.
            return ByteBuffer.wrap(Files.readAllBytes(file));
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
        }
    }

    /**
     * Returns the offset of the damage in this file, if any.
     *
     * @param hasLaterRecords whether a later file has records, so that this one cannot end with a
     *     torn write
     */
    OptionalLong damage(boolean hasLaterRecords) {
        boolean isDamaged =
                isIncomplete()
                        && (hasLaterRecords
                                || (endOfContent > endOfIntactFragments
                                        && ((isFollowedByRecord(endOfIntactFragments)
                                                        && !isUnsyncedTruncation(
                                                                endOfIntactFragments))
                                                || isIntactExceptHeader(endOfIntactFragments)
                                                || !isTorn(endOfIntactFragments))));
        return isDamaged ? OptionalLong.of(endOfIntactFragments) : OptionalLong.empty();
    }

    private boolean isIncomplete() {
        return endOfContent > endOfIntactFragments || endOfRecords < endOfIntactFragments;
    }

    /** Whether the file merely ends within its last write, which RocksDB tolerates. */
    private boolean isCutOff() {
        int offset = endOfIntactFragments;
        if (bytes.limit() - offset < HEADER) {
            return true;
        }
        int type = bytes.get(offset + TYPE_OFFSET);
        return type >= FULL && type <= LAST && endOfFragment(offset) > bytes.limit();
    }

    /**
     * Whether the file ends within the fragment that begins at {@code offset}, or one of its
     * sectors was not written.
     */
    private boolean isTorn(int offset) {
        int end = endOfFragment(offset);
        if (end > bytes.limit()) {
            return true;
        }
        for (int from = offset; from < end; from = from / SECTOR * SECTOR + SECTOR) {
            if (isZero(from, Math.min(end, from / SECTOR * SECTOR + SECTOR))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the end of the fragment according to its header, or the end of the content if the
     * header is invalid.
     */
    private int endOfFragment(int offset) {
        if (bytes.limit() - offset < HEADER) {
            return offset + HEADER;
        }
        boolean isHeaderValid =
                bytes.get(offset + TYPE_OFFSET) != 0
                        && lengthAt(offset) <= leftInBlock(offset) - HEADER;
        return isHeaderValid ? offset + HEADER + lengthAt(offset) : endOfContent;
    }

    private boolean isZero(int from, int to) {
        for (int offset = from; offset < to; offset++) {
            if (bytes.get(offset) != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Scans the intact fragments from the start of the file, and returns the offset at which they
     * end. Also sets {@link #endOfRecords}.
     */
    private int readRecords() {
        int offset = 0;
        while (isIntact(offset)) {
            int type = bytes.get(offset + TYPE_OFFSET);
            int end = offset + HEADER + lengthAt(offset);
            if (type != FIRST && type != MIDDLE) {
                endOfRecords = end;
            }
            offset = skipTrailer(end);
        }
        return Math.min(offset, bytes.limit());
    }

    private int findTrailingZeros() {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** Skips the rest of a block if it is too short for a header. */
    private static int skipTrailer(int offset) {
        return leftInBlock(offset) < HEADER ? offset + leftInBlock(offset) : offset;
    }

    private static int leftInBlock(int offset) {
        return BLOCK - offset % BLOCK;
    }

    private int maxPayloadAt(int offset) {
        return Math.min(leftInBlock(offset), bytes.limit() - offset) - HEADER;
    }

    private int lengthAt(int offset) {
        return Short.toUnsignedInt(bytes.getShort(offset + LENGTH_OFFSET));
    }

    private int crcAt(int offset) {
        return Integer.rotateLeft(bytes.getInt(offset) - CRC_MASK, CRC_ROTATION);
    }

    private boolean isIntact(int offset) {
        if (maxPayloadAt(offset) < 0 || lengthAt(offset) > maxPayloadAt(offset)) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(offset + TYPE_OFFSET, 1 + lengthAt(offset)));
        return (int) crc.getValue() == crcAt(offset);
    }

    /**
     * Whether the content matches the checksum for another length or type: then only the header is
     * damaged, and the write is not torn.
     */
    private boolean isIntactExceptHeader(int offset) {
        for (int type = FULL; type <= LAST && maxPayloadAt(offset) >= 0; type++) {
            CRC32C crc = new CRC32C();
            crc.update(type);
            for (int length = 0; length < maxPayloadAt(offset); length++) {
                crc.update(bytes.get(offset + HEADER + length));
                if ((int) crc.getValue() == crcAt(offset)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the gap, meaning the unreadable bytes that begin at {@code gapOffset}, is a harmless
     * remnant of a log truncation. After a snapshot, earlier raft-lock versions wrote two range
     * deletions without an fsync, so a crash could leave only the second deletion on disk, at the
     * end of the log. No entry can be missing, as the gap is shorter than any entry.
     */
    private boolean isUnsyncedTruncation(int gapOffset) {
        int secondRecord = nextRecordOffset(gapOffset, DELETE_RANGE_BYTES);
        return isIntact(secondRecord)
                && bytes.get(secondRecord + TYPE_OFFSET) == FULL
                && lengthAt(secondRecord) == FAMILY_DELETE_RANGE_BYTES
                && bytes.get(secondRecord + HEADER + BATCH_HEADER_BYTES) == FAMILY_DELETE_RANGE_TYPE
                && secondRecord + HEADER + lengthAt(secondRecord) >= endOfContent;
    }

    /** Returns the offset of the next record, given a record's start and payload length. */
    private static int nextRecordOffset(int start, int length) {
        int offset = skipTrailer(start);
        int remainingBytes = length;
        while (remainingBytes > leftInBlock(offset) - HEADER) {
            remainingBytes -= leftInBlock(offset) - HEADER;
            offset += leftInBlock(offset);
        }
        return skipTrailer(offset + HEADER + remainingBytes);
    }

    private boolean isFollowedByRecord(int damageOffset) {
        for (int offset = damageOffset + 1; offset + HEADER <= bytes.limit(); offset++) {
            int type = bytes.get(offset + TYPE_OFFSET);
            // Other fragments may belong to the torn write itself.
            if ((type == FULL || type == FIRST) && lengthAt(offset) > 0 && isIntact(offset)) {
                return true;
            }
        }
        return false;
    }
}
