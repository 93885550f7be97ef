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
 * itself takes some damage for the end of the log and drops what follows; over other damage it
 * loops for ever.
 *
 * <p>Only a torn last write is no damage: its record is incomplete, and nothing follows it. If
 * another record follows, the first one had been synced, and its entries may have been
 * acknowledged. The one exception comes from earlier versions, see {@link #isUnsyncedCut}.
 *
 * <p>A write is torn if the file ends within it, or if one of its sectors is still zero: it
 * overwrote zeros (see {@link WalRoom}), and a disk writes whole sectors. The log of etcd uses the
 * same rule. RocksDB does not know it, so a torn write is cut off before RocksDB opens the log.
 */
final class WalCheck {
    private static final String ENDING = ".log";

    // Records are stored in blocks and never cross the border of a block: masked CRC32C of type and
    // payload (4 bytes), length of the payload (2), type (1), payload.
    static final int BLOCK = 32 * 1024;
    static final int HEADER = 7;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 6;
    private static final int CRC_MASK = 0xa282ead8;
    private static final int CRC_ROTATION = 15;

    private static final int SECTOR = 512;

    // A record, or its first, middle and last pieces if it would cross a border.
    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int MIDDLE = 3;
    private static final int LAST = 4;

    // What a record holds: sequence and count of the writes in it, then each with its kind, the
    // column family unless it is the first, and the keys with their lengths.
    private static final int WRITE = Long.BYTES + Integer.BYTES;
    private static final int DELETED_RANGE = WRITE + 1 + 2 * (1 + Long.BYTES);
    private static final int DELETED_RANGE_OF_FAMILY = DELETED_RANGE + 1;
    private static final int OF_DELETED_RANGE_OF_FAMILY = 0x0e;

    private final ByteBuffer bytes;

    /** The end of the last complete record, with all its pieces. */
    private int endOfRecords;

    /** The start of the first incomplete piece. */
    private final int endOfIntact;

    /** Only zeros follow from here. */
    private final int endOfContent;

    private WalCheck(ByteBuffer bytes) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
        endOfIntact = readRecords();
        endOfContent = readZeros();
    }

    /** Returns where the last file of a log is damaged, if it is. */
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
            return files.filter(file -> file.toString().endsWith(ENDING))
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
     * @param isFollowed whether a later file has records, so that this one cannot end with a torn
     *     write
     */
    private OptionalLong damage(boolean isFollowed) {
        boolean isDamage =
                isIncomplete()
                        && (isFollowed
                                || (endOfContent > endOfIntact
                                        && ((isFollowedByRecord(endOfIntact)
                                                        && !isUnsyncedCut(endOfIntact))
                                                || isWholeButForItsHeader(endOfIntact)
                                                || !isTorn(endOfIntact))));
        return isDamage ? OptionalLong.of(endOfIntact) : OptionalLong.empty();
    }

    private boolean isIncomplete() {
        return endOfContent > endOfIntact || endOfRecords < endOfIntact;
    }

    /**
     * Whether the file ends within the piece that begins here, or one of its sectors was not
     * written.
     */
    private boolean isTorn(int at) {
        int end = endOfPiece(at);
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

    /** Returns where the piece ends by its header, if the header itself was written. */
    private int endOfPiece(int at) {
        if (bytes.limit() - at < HEADER) {
            return at + HEADER;
        }
        boolean isPossible =
                bytes.get(at + TYPE_AT) != 0 && lengthAt(at) <= leftInBlock(at) - HEADER;
        return isPossible ? at + HEADER + lengthAt(at) : endOfContent;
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
        while (isWhole(at)) {
            int type = bytes.get(at + TYPE_AT);
            int end = at + HEADER + lengthAt(at);
            if (type != FIRST && type != MIDDLE) {
                endOfRecords = end;
            }
            at = skipBorder(end);
        }
        return Math.min(at, bytes.limit());
    }

    private int readZeros() {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** The last bytes of a block are not used if no header fits. */
    private static int skipBorder(int at) {
        return leftInBlock(at) < HEADER ? at + leftInBlock(at) : at;
    }

    private static int leftInBlock(int at) {
        return BLOCK - at % BLOCK;
    }

    private int room(int at) {
        return Math.min(leftInBlock(at), bytes.limit() - at) - HEADER;
    }

    private int lengthAt(int at) {
        return Short.toUnsignedInt(bytes.getShort(at + LENGTH_AT));
    }

    private int crcAt(int at) {
        return Integer.rotateLeft(bytes.getInt(at) - CRC_MASK, CRC_ROTATION);
    }

    private boolean isWhole(int at) {
        if (room(at) < 0 || lengthAt(at) > room(at)) {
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
    private boolean isWholeButForItsHeader(int at) {
        for (int type = FULL; type <= LAST && room(at) >= 0; type++) {
            CRC32C crc = new CRC32C();
            crc.update(type);
            for (int length = 0; length < room(at); length++) {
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
    private boolean isUnsyncedCut(int missing) {
        int second = endOfRecord(missing, DELETED_RANGE);
        return isWhole(second)
                && bytes.get(second + TYPE_AT) == FULL
                && lengthAt(second) == DELETED_RANGE_OF_FAMILY
                && bytes.get(second + HEADER + WRITE) == OF_DELETED_RANGE_OF_FAMILY
                && second + HEADER + lengthAt(second) >= endOfContent;
    }

    /** Returns where the record after one of that length begins, which starts at {@code start}. */
    private static int endOfRecord(int start, int length) {
        int at = skipBorder(start);
        int left = length;
        while (left > leftInBlock(at) - HEADER) {
            left -= leftInBlock(at) - HEADER;
            at += leftInBlock(at);
        }
        return skipBorder(at + HEADER + left);
    }

    private boolean isFollowedByRecord(int damage) {
        for (int at = damage + 1; at + HEADER <= bytes.limit(); at++) {
            int type = bytes.get(at + TYPE_AT);
            // Other pieces may belong to the torn write itself.
            if ((type == FULL || type == FIRST) && lengthAt(at) > 0 && isWhole(at)) {
                return true;
            }
        }
        return false;
    }
}
