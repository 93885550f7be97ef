package io.raftlock.protocol;

import java.util.Arrays;
import java.util.HexFormat;

/** Immutable bytes, compared by their content. */
public final class Bytes {
    private static final int MAX_BYTES_SHOWN = 16;

    private final byte[] value;

    public Bytes(byte[] value) {
        this.value = value.clone();
    }

    public int length() {
        return value.length;
    }

    public byte[] toArray() {
        return value.clone();
    }

    public boolean startsWith(Bytes prefix) {
        int length = prefix.value.length;
        return length <= value.length && Arrays.equals(value, 0, length, prefix.value, 0, length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(value, bytes.value);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        String start = HexFormat.of().formatHex(value, 0, Math.min(value.length, MAX_BYTES_SHOWN));
        return value.length + " bytes " + start;
    }
}
