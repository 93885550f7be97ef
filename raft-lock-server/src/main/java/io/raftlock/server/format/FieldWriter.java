package io.raftlock.server.format;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Writes fields. Numbers are big-endian, and strings have a two-byte length prefix. */
final class FieldWriter {
    /**
     * The maximum length of a string, in UTF-8 bytes. Part of the format: if it changed with the
     * limits of the client protocol, nodes of different versions would read one log differently.
     */
    static final int MAX_TEXT_BYTES = 4_096;

    /** The destination, or null for an in-memory writer, whose buffer grows as needed. */
    private final @Nullable OutputStream out;

    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer;

    /** Writes one element of a list. */
    interface ElementWriter<T> {
        void write(T value) throws IOException;
    }

    FieldWriter(@Nullable OutputStream out, int bufferBytes) {
        this.out = out;
        buffer = ByteBuffer.allocate(bufferBytes);
    }

    /** Returns a writer that keeps all bytes for {@link #toBytes}. */
    static FieldWriter inMemory(int expectedBytes) {
        return new FieldWriter(null, expectedBytes);
    }

    /** Returns the bytes that have not been written to a stream. */
    byte[] toBytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    void writeByte(int value) throws IOException {
        ensureRemaining(Byte.BYTES).put((byte) value);
    }

    void writeBoolean(boolean value) throws IOException {
        writeByte(value ? 1 : 0);
    }

    void writeShort(int value) throws IOException {
        ensureRemaining(Short.BYTES).putShort((short) value);
    }

    void writeInt(int value) throws IOException {
        ensureRemaining(Integer.BYTES).putInt(value);
    }

    void writeLong(long value) throws IOException {
        ensureRemaining(Long.BYTES).putLong(value);
    }

    /**
     * Writes text that will be read back unchanged.
     *
     * @throws IllegalArgumentException if the text is too long, or contains an unpaired surrogate
     */
    void writeText(String text) throws IOException {
        writeBytes(encode(text));
    }

    void writeValue(Bytes value) throws IOException {
        writeBytes(value.toArray());
    }

    private void writeBytes(byte[] bytes) throws IOException {
        if (bytes.length > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException(
                    "text of %s bytes where at most %s are allowed"
                            .formatted(bytes.length, MAX_TEXT_BYTES));
        }
        writeShort(bytes.length);
        int written = 0;
        while (written < bytes.length) {
            int length = Math.min(bytes.length - written, ensureRemaining(1).remaining());
            buffer.put(bytes, written, length);
            written += length;
        }
    }

    private static byte[] encode(String text) {
        try {
            return ExactText.encode(text);
        } catch (CharacterCodingException malformed) {
            throw new IllegalArgumentException("text is not well-formed", malformed);
        }
    }

    void writeName(LockName name) throws IOException {
        writeText(name.value());
    }

    /** Writes the number of values in four bytes, and then the values. */
    <T> void writeList(List<T> values, ElementWriter<T> writer) throws IOException {
        writeInt(values.size());
        for (T value : values) {
            writer.write(value);
        }
    }

    /** Writes a checksum of everything written before. */
    void writeChecksum() throws IOException {
        flush();
        writeInt((int) crc.getValue());
    }

    /** Passes all bytes to the stream, but does not flush the stream. */
    void flush() throws IOException {
        crc.update(buffer.array(), 0, buffer.position());
        Objects.requireNonNull(out, "a stream").write(buffer.array(), 0, buffer.position());
        buffer.clear();
    }

    private ByteBuffer ensureRemaining(int bytes) throws IOException {
        if (buffer.remaining() >= bytes) {
            return buffer;
        }
        if (out == null) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
        } else {
            flush();
        }
        return buffer;
    }
}
