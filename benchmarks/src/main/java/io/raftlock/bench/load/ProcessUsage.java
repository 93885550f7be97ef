package io.raftlock.bench.load;

import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures a JVM with the serial collector from outside. Linux only. */
public record ProcessUsage(long pid) {
    /** Matches the young and the old generation, but not the metaspace. */
    private static final Pattern USED =
            Pattern.compile("(?:new|tenured) generation .*?used (\\d+)K");

    private static final Duration JCMD_BOUND = Duration.ofMinutes(2);

    /** Returns the bytes of the heap that are in use after a full collection. */
    public long heapBytes() {
        String _ = jcmd("GC.run");
        Matcher used = USED.matcher(jcmd("GC.heap_info"));
        long kilobytes = 0;
        while (used.find()) {
            kilobytes += Long.parseLong(used.group(1));
        }
        if (kilobytes == 0) {
            throw new LoadFailure("jcmd " + pid + " GC.heap_info shows no serial collector");
        }
        return kilobytes * 1024;
    }

    /** Returns the size of the reachable objects, which is exact even while the JVM allocates. */
    public long liveBytes() {
        return find("Total\\s+\\d+", jcmd("GC.class_histogram"));
    }

    public long residentBytes() throws IOException {
        return status("VmRSS:") * 1024;
    }

    /** Returns the CPU time so far, including that of the children that a launcher waited for. */
    public double cpuSeconds() throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        // Fields 14 to 17 are in hundredths of a second. Field 3 follows the program's name.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Stream.of(fields).skip(11).limit(4).mapToLong(Long::parseLong).sum() / 100.0;
    }

    public long threads() throws IOException {
        return status("Threads:");
    }

    public long descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return open.count();
        }
    }

    private long status(String label) throws IOException {
        return find(label, Files.readString(Path.of("/proc/" + pid + "/status")));
    }

    private long find(String label, String text) {
        Matcher number = Pattern.compile("(?m)^" + label + "\\s+(\\d+)").matcher(text);
        if (!number.find()) {
            throw new LoadFailure("process " + pid + " reports nothing that matches " + label);
        }
        return Long.parseLong(number.group(1));
    }

    private String jcmd(String command) {
        List<String> line = List.of(Programs.ofJdk("jcmd"), Long.toString(pid), command);
        return Programs.check(JCMD_BOUND, line, "");
    }
}
