package io.raftlock.cli.run;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Selected fields of {@code /proc/PID/stat}: the state letter, the POSIX session id and the number
 * of threads.
 */
record ProcessStat(char state, long session, long threads) {
    // Field indexes, starting after the command name.
    private static final int STATE = 0;
    private static final int SESSION = 3;
    private static final int THREADS = 17;

    private static final int MAX_BYTES = 1_024;

    /** Reads the fields of a process, or returns empty if there is no such process. */
    static Optional<ProcessStat> of(long pid) {
        try (InputStream file = new FileInputStream("/proc/" + pid + "/stat")) {
            String stat = new String(file.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            return fields.length > THREADS
                    ? Optional.of(
                            new ProcessStat(
                                    fields[STATE].charAt(0),
                                    Long.parseLong(fields[SESSION]),
                                    Long.parseLong(fields[THREADS])))
                    : Optional.empty();
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    /** Whether any thread is alive. Other threads can outlive a zombie main thread. */
    boolean isAlive() {
        return state != 'Z' || threads > 1;
    }

    /** Whether the process is suspended by a signal such as SIGSTOP. */
    boolean isStopped() {
        return state == 'T';
    }
}
