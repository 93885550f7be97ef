package io.raftlock.server.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.protocol.HoldRecord;

import java.nio.ByteBuffer;

/**
 * The key of a hold in the store: the code of its {@link Space}, followed by this record's
 * components. Keys sort in the order in which the holds ended, and carry enough detail for most
 * searches to skip a non-matching hold without reading its value.
 */
record HoldKey(HoldRecord.Id id, long token, long lastToken, long endedMillis, String name) {
    /** The first byte of each key in the index by lock name. The index's values are hold keys. */
    private static final byte INDEX_CODE = 9;

    private static final int ID_BYTES = Long.BYTES + Integer.BYTES;
    private static final int FIXED_BYTES = 1 + ID_BYTES + 3 * Long.BYTES;

    static byte[] of(Space space, HoldRecord hold) {
        byte[] name = hold.name().value().getBytes(UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .put(start(space, hold.id()))
                .putLong(hold.token())
                .putLong(hold.lastToken())
                .putLong(hold.endedMillis())
                .put(name)
                .array();
    }

    static HoldKey parse(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key, 1, key.length - 1);
        return new HoldKey(
                new HoldRecord.Id(in.getLong(), in.getInt()),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new String(key, FIXED_BYTES, key.length - FIXED_BYTES, UTF_8));
    }

    static byte[] prefix(Space space) {
        return new byte[] {space.code};
    }

    /**
     * Returns the prefix of a lock's index keys. It ends with a zero byte, which no name contains.
     */
    static byte[] indexPrefix(String name) {
        byte[] bytes = name.getBytes(UTF_8);
        return ByteBuffer.allocate(bytes.length + 2).put(INDEX_CODE).put(bytes).array();
    }

    /** Returns a hold's key in the index by lock name. */
    static byte[] index(String name, HoldRecord.Id id) {
        return withId(indexPrefix(name), id);
    }

    /** Returns the leading bytes of a hold's key: the space's code and the hold's id. */
    static byte[] start(Space space, HoldRecord.Id id) {
        return withId(prefix(space), id);
    }

    static byte[] withId(byte[] prefix, HoldRecord.Id id) {
        return ByteBuffer.allocate(prefix.length + ID_BYTES)
                .put(prefix)
                .putLong(id.position())
                .putInt(id.ordinal())
                .array();
    }
}
