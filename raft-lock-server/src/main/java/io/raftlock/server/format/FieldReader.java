package io.raftlock.server.format;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/** Reads what {@link FieldWriter} wrote. Invalid input causes only {@link IOException}s. */
final class FieldReader {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final @Nullable InputStream in;
    private final ByteBuffer buffer;
    private final CRC32C crc = new CRC32C();

    /**
     * The bytes from this offset to the buffer's position have been read, but are not in the
     * checksum yet.
     */
    private int checksumOffset;

    private @Nullable Map<String, String> sharedTexts;

    FieldReader(InputStream in) {
        this.in = in;
        buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    }

    FieldReader(ByteBuffer bytes) {
        in = null;
        buffer = bytes;
    }

    int readByte() throws IOException {
        return Byte.toUnsignedInt(require(Byte.BYTES).get());
    }

    boolean readBoolean() throws IOException {
        int value = readByte();
        if (value > 1) {
            throw new UnreadableException("neither true nor false: " + value);
        }
        return value == 1;
    }

    int readShort() throws IOException {
        return Short.toUnsignedInt(require(Short.BYTES).getShort());
    }

    int readCount() throws IOException {
        int count = require(Integer.BYTES).getInt();
        if (count < 0) {
            throw new UnreadableException("negative count: " + count);
        }
        return count;
    }

    long readLong() throws IOException {
        return require(Long.BYTES).getLong();
    }

    Bytes readValue() throws IOException {
        return new Bytes(readBytes());
    }

    private byte[] readBytes() throws IOException {
        int length = readShort();
        if (length > FieldWriter.MAX_TEXT_BYTES) {
            throw new UnreadableException("text of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        require(length).get(bytes);
        return bytes;
    }

    String readText() throws IOException {
        byte[] bytes = readBytes();
        try {
            return ExactText.decode(bytes);
        } catch (CharacterCodingException malformed) {
            throw new UnreadableException("text is not UTF-8", malformed);
        }
    }

    /** Reads a string that many records repeat. Equal strings share one instance. */
    String readSharedText() throws IOException {
        if (sharedTexts == null) {
            sharedTexts = new HashMap<>();
        }
        return sharedTexts.computeIfAbsent(readText(), text -> text);
    }

    LockName readName() throws IOException {
        String text = readText();
        try {
            return new LockName(text);
        } catch (IllegalArgumentException invalid) {
            throw new UnreadableException("invalid lock name", invalid);
        }
    }

    SessionId readSession() throws IOException {
        return new SessionId(readLong());
    }

    ErrorCode readErrorCode() throws IOException {
        return DiskCodec.DISK.constantOf(ErrorCode.values(), ErrorCode::code, readShort());
    }

    /** Reads a checksum, and checks that it matches everything read before. */
    void checkChecksum() throws IOException {
        updateChecksum();
        int expected = (int) crc.getValue();
        if (require(Integer.BYTES).getInt() != expected) {
            throw new UnreadableException("the checksum does not match");
        }
    }

    /** Checks that no bytes are left. */
    void checkEnd() throws IOException {
        if (buffer.hasRemaining() || (in != null && in.read() >= 0)) {
            throw new UnreadableException("there are bytes after the end");
        }
    }

    /** Returns the buffer, after ensuring that it has at least {@code byteCount} unread bytes. */
    private ByteBuffer require(int byteCount) throws IOException {
        if (buffer.remaining() < byteCount) {
            refill(byteCount);
        }
        return buffer;
    }

    private void refill(int byteCount) throws IOException {
        if (in == null) {
            throw new UnreadableException("the bytes end too early");
        }
        updateChecksum();
        buffer.compact();
        checksumOffset = 0;
        int bytesRead = in.readNBytes(buffer.array(), buffer.position(), buffer.remaining());
        buffer.position(buffer.position() + bytesRead).flip();
        if (buffer.remaining() < byteCount) {
            throw new UnreadableException("the bytes end too early");
        }
    }

    private void updateChecksum() {
        crc.update(buffer.array(), checksumOffset, buffer.position() - checksumOffset);
        checksumOffset = buffer.position();
    }
}
