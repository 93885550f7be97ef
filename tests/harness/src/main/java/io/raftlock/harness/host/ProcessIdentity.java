package io.raftlock.harness.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * One process, which is not mistaken for a later one of the same id.
 *
 * @param born when it was started, in ticks since the machine was, and which start of the machine
 */
public record ProcessIdentity(long pid, String born) {
    private static final Path MACHINE = Path.of("/proc/sys/kernel/random/boot_id");

    /** States of a process of which only the exit code is left. */
    private static final Set<Character> ENDED = Set.of('Z', 'X');

    /** Returns the process that has this id now, or nothing; one that has ended is none. */
    public static Optional<ProcessIdentity> of(long pid) {
        try {
            ProcessStat stat = ProcessStat.of(pid);
            if (ENDED.contains(stat.state())) {
                return Optional.empty();
            }
            return Optional.of(new ProcessIdentity(pid, stat.start() + "@" + startOfMachine()));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    public static ProcessIdentity ofThis() {
        return of(ProcessHandle.current().pid())
                .orElseThrow(() -> new IllegalStateException("cannot read /proc/self/stat"));
    }

    public boolean isAlive() {
        return of(pid).equals(Optional.of(this));
    }

    private static String startOfMachine() throws IOException {
        return Files.readString(MACHINE).strip();
    }
}
