package io.raftlock.server.config;

import io.raftlock.io.UserFile;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;

/** Reads a text file that an operator has written: UTF-8, or UTF-16 with a byte order mark. */
public final class ConfigText {
    private ConfigText() {}

    /**
     * Reads the file.
     *
     * @throws ConfigException if it is not text or cannot be read
     */
    public static String read(Path file) {
        byte[] bytes = UserFile.read(file, 1, problem -> ConfigException.of(file, problem));
        try (Reader in = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            return in.readAllAsString();
        } catch (IOException notText) {
            throw ConfigException.of(
                    file, "is not UTF-8 text: save it as UTF-8, or check the path");
        }
    }
}
