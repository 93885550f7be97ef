package io.raftlock.chaos.run;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.raftlock.chaos.schedule.Schedule;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The stored schedules: those of every build, those of the negative controls, and those that once
 * found a bug. They are resources in the folder {@code schedules}.
 */
public final class NamedSchedules {
    private NamedSchedules() {}

    /**
     * Returns a stored schedule by its name, or reads a file.
     *
     * @throws IOException if there is no such schedule or file, or if it is invalid
     */
    public static Schedule find(String nameOrFile) throws IOException {
        String resource = "/schedules/" + nameOrFile + ".json";
        try (InputStream in = NamedSchedules.class.getResourceAsStream(resource)) {
            if (in != null) {
                return Schedule.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        Path file = Path.of(nameOrFile);
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException(
                    "no schedule is called %s, and there is no such file: name the schedule.json of a run, or a stored schedule such as smoke-a"
                            .formatted(nameOrFile));
        }
        try {
            return Schedule.read(file);
        } catch (JsonProcessingException invalid) {
            throw new IOException(
                    "%s is not a valid schedule: %s".formatted(file, invalid.getOriginalMessage()),
                    invalid);
        }
    }
}
