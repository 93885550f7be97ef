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
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Checks that RocksDB's write-ahead log still has everything that was ever synced to it. RocksDB
 * itself mistakes some damage for the end of the log and drops what follows; on other damage it
 * loops forever.
 *
 * <p>The only tolerated defect is a torn last write: its record is incomplete, and nothing follows
 * it. If another record follows, the first one had been synced, and its entries may have been
 * acknowledged. The one exception comes from earlier versions, see {@link #isUnsyncedTruncation}.
 *
 * <p>A write is torn if the file ends within it, or if one of its sectors is still zero: it
 * overwrote zeros (see {@link WalRoom}), and a disk writes whole sectors. The same rule is used by
 * etcd, but not by RocksDB, so a torn write is truncated before RocksDB opens the log.
 */
final class WalCheck {
    private static final String SUFFIX = ".log";

    // Records are stored in blocks and never cross a block boundary. Layout: masked CRC32C of type
    // and payload (4 bytes), length of the payload (2), type (1), payload.
    static final int BLOCK = 32 * 1024;
    static final int HEADER = 7;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 6;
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
    private final int endOfIntact;

    /** The offset at which the trailing zeros begin. */
    private final int endOfContent;

    private WalCheck(ByteBuffer bytes) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
        endOfIntact = readRecords();
        endOfContent = findTrailingZeros();
    }

    /** Returns the offset of the damage, if any, treating the bytes as the last file of a log. */
    static OptionalLong damageIn(byte[] file) {
        return new WalCheck(ByteBuffer.wrap(file)).damage(false);
    }

    /**
     * The state of the files in a directory.
     *
     * @param damage a description for the operator, if there is any damage
     * @param torn undamaged files that end with a torn write, and where that begins
     */
    record Result(Optional<String> damage, Map<Path, Integer> torn) {
        Result {
            torn = Map.copyOf(torn);
        }

        /** Truncates the files before their torn writes. */
        void truncateTorn() throws IOException {
            for (Map.Entry<Path, Integer> cut : torn.entrySet()) {
                try (FileChannel file = FileChannel.open(cut.getKey(), StandardOpenOption.WRITE)) {
                    file.truncate(cut.getValue());
                    file.force(true);
                }
            }
        }
    }

    /** Checks the log in that directory without changing it, up to the first damage. */
    static Result check(Path directory) throws IOException {
        List<Path> files = filesOf(directory);
        Map<Path, Integer> torn = new HashMap<>();
        boolean isFollowed = false;
        for (int at = files.size() - 1; at >= 0; at--) {
            Path file = files.get(at);
            WalCheck check = new WalCheck(read(file));
            OptionalLong damage = check.damage(isFollowed);
            if (damage.isPresent()) {
                String what =
                        "file %s is damaged at byte %d"
                                .formatted(file.getFileName(), damage.getAsLong());
                return new Result(Optional.of(what), Map.of());
            }
            if (check.isIncomplete()) {
                torn.put(file, check.endOfRecords);
            }
            isFollowed |= check.endOfIntact > 0;
        }
        return new Result(Optional.empty(), torn);
    }

    /** Returns the files of the log, the newest last. */
    static List<Path> filesOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            // The names are increasing numbers of six digits or more.
            return files.filter(file -> file.toString().endsWith(SUFFIX))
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
     * @param isFollowed whether a later file has records, so that this one cannot end with a torn
     *     write
     */
    private OptionalLong damage(boolean isFollowed) {
        boolean isDamaged =
                isIncomplete()
                        && (isFollowed
                                || (endOfContent > endOfIntact
                                        && ((isFollowedByRecord(endOfIntact)
                                                        && !isUnsyncedTruncation(endOfIntact))
                                                || isIntactExceptHeader(endOfIntact)
                                                || !isTorn(endOfIntact))));
        return isDamaged ? OptionalLong.of(endOfIntact) : OptionalLong.empty();
    }

    private boolean isIncomplete() {
        return endOfContent > endOfIntact || endOfRecords < endOfIntact;
    }

    /**
     * Whether the file ends within the fragment that begins here, or one of its sectors was not
     * written.
     */
    private boolean isTorn(int at) {
        int end = endOfFragment(at);
        if (end > bytes.limit()) {
            return true;
        }
        for (int from = at; from < end; from = from / SECTOR * SECTOR + SECTOR) {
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
    private int endOfFragment(int at) {
        if (bytes.limit() - at < HEADER) {
            return at + HEADER;
        }
        boolean isHeaderValid =
                bytes.get(at + TYPE_AT) != 0 && lengthAt(at) <= leftInBlock(at) - HEADER;
        return isHeaderValid ? at + HEADER + lengthAt(at) : endOfContent;
    }

    private boolean isZero(int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    private int readRecords() {
        int at = 0;
        while (isIntact(at)) {
            int type = bytes.get(at + TYPE_AT);
            int end = at + HEADER + lengthAt(at);
            if (type != FIRST && type != MIDDLE) {
                endOfRecords = end;
            }
            at = skipTrailer(end);
        }
        return Math.min(at, bytes.limit());
    }

    private int findTrailingZeros() {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** Skips the rest of a block if it is too short for a header. */
    private static int skipTrailer(int at) {
        return leftInBlock(at) < HEADER ? at + leftInBlock(at) : at;
    }

    private static int leftInBlock(int at) {
        return BLOCK - at % BLOCK;
    }

    private int maxPayloadAt(int at) {
        return Math.min(leftInBlock(at), bytes.limit() - at) - HEADER;
    }

    private int lengthAt(int at) {
        return Short.toUnsignedInt(bytes.getShort(at + LENGTH_AT));
    }

    private int crcAt(int at) {
        return Integer.rotateLeft(bytes.getInt(at) - CRC_MASK, CRC_ROTATION);
    }

    private boolean isIntact(int at) {
        if (maxPayloadAt(at) < 0 || lengthAt(at) > maxPayloadAt(at)) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at + TYPE_AT, 1 + lengthAt(at)));
        return (int) crc.getValue() == crcAt(at);
    }

    /**
     * Whether the content matches the checksum for another length or type: then only the header is
     * damaged, and the write is not torn.
     */
    private boolean isIntactExceptHeader(int at) {
        for (int type = FULL; type <= LAST && maxPayloadAt(at) >= 0; type++) {
            CRC32C crc = new CRC32C();
            crc.update(type);
            for (int length = 0; length < maxPayloadAt(at); length++) {
                crc.update(bytes.get(at + HEADER + length));
                if ((int) crc.getValue() == crcAt(at)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the log ends with the two records by which earlier versions deleted the entries that
     * a snapshot had replaced, and only the second one is on disk: they were written without an
     * fsync. Nothing else can be missing, as the gap is shorter than any entry.
     */
    private boolean isUnsyncedTruncation(int missing) {
        int second = endOfRecord(missing, DELETE_RANGE_BYTES);
        return isIntact(second)
                && bytes.get(second + TYPE_AT) == FULL
                && lengthAt(second) == FAMILY_DELETE_RANGE_BYTES
                && bytes.get(second + HEADER + BATCH_HEADER_BYTES) == FAMILY_DELETE_RANGE_TYPE
                && second + HEADER + lengthAt(second) >= endOfContent;
    }

    /** Returns the offset of the next record, given a record's start and payload length. */
    private static int endOfRecord(int start, int length) {
        int at = skipTrailer(start);
        int left = length;
        while (left > leftInBlock(at) - HEADER) {
            left -= leftInBlock(at) - HEADER;
            at += leftInBlock(at);
        }
        return skipTrailer(at + HEADER + left);
    }

    private boolean isFollowedByRecord(int damage) {
        for (int at = damage + 1; at + HEADER <= bytes.limit(); at++) {
            int type = bytes.get(at + TYPE_AT);
            // Other fragments may belong to the torn write itself.
            if ((type == FULL || type == FIRST) && lengthAt(at) > 0 && isIntact(at)) {
                return true;
            }
        }
        return false;
    }
}
