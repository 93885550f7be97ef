package io.raftlock.harness.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What Linux says of a process at one moment.
 *
 * @param fields of {@code /proc/PID/stat} after the name, as text
 */
public record ProcessStat(List<String> fields) {
    private static final char STOPPED = 'T';
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;
    private static final int START = 19;

    /**
     * Reads it.
     *
     * @throws IOException if there is no such process
     */
    public static ProcessStat of(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        // The name comes in brackets, and may have blanks and brackets itself.
        return new ProcessStat(
                List.of(stat.substring(stat.lastIndexOf(')') + 2).strip().split(" ", -1)));
    }

    /** Returns the letter for its state, such as Z if only its exit code is left. */
    public char state() {
        return fields.get(0).charAt(0);
    }

    /** Whether a signal has stopped it. */
    public boolean isStopped() {
        return state() == STOPPED;
    }

    /** Returns the processor time that it has used, in ticks of the kernel. */
    public long processorTicks() {
        return Long.parseLong(fields.get(USER_TICKS)) + Long.parseLong(fields.get(SYSTEM_TICKS));
    }

    /** Returns when it was started, in ticks since the machine was. */
    String start() {
        return fields.get(START);
    }
}
