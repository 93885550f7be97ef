package io.raftlock.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the text of a configuration file: UTF-8, or UTF-16 with a byte order mark. */
final class ConfigText {
    private static final long MAX_FILE_BYTES = 1 << 20;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private ConfigText() {}

    /**
     * Reads the file.
     *
     * @throws ConfigException if it is not text or cannot be read
     */
    static String read(Path file) {
        if (Files.isDirectory(file)) {
            throw ConfigException.of(file, "is a directory, expected a YAML file", null);
        }
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw ConfigException.of(file, "is larger than 1 MiB, expected a YAML file", null);
            }
            return decode(Files.readAllBytes(file));
        } catch (NoSuchFileException missing) {
            throw ConfigException.of(
                    file, "does not exist: give the path of a node's configuration", missing);
        } catch (CharacterCodingException notText) {
            throw ConfigException.of(file, "is not UTF-8 text, expected a YAML file", notText);
        } catch (IOException unreadable) {
            throw ConfigException.of(
                    file,
                    "cannot be read (%s): give the user that runs the node read access"
                            .formatted(unreadable.getClass().getSimpleName()),
                    unreadable);
        }
    }

    private static String decode(byte[] bytes) throws CharacterCodingException {
        String text = charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    private static Charset charsetOf(byte[] bytes) {
        int firstTwoBytes = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        return firstTwoBytes == 0xFEFF || firstTwoBytes == 0xFFFE
                ? StandardCharsets.UTF_16
                : StandardCharsets.UTF_8;
    }
}
