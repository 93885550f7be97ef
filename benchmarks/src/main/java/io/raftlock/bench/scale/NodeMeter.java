package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.host.ProcessStat;
import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what a node says of itself and what its process costs. Linux only.
 *
 * @param admin host:port of the node's pages
 */
record NodeMeter(String admin, long pid) {
    /** Of the young and the old generation of the serial collector; not of classes. */
    private static final Pattern USED =
            Pattern.compile("(?:new|tenured) generation .*?used (\\d+)K");

    /** What the kernel counts processor time in: 100 a second, as {@code getconf CLK_TCK} says. */
    private static final double TICKS_PER_SECOND = 100;

    private static final Duration JCMD_BOUND = Duration.ofMinutes(2);

    /** Returns the value of a meter without labels; empty if the node does not answer. */
    Optional<Double> value(String meter) {
        return Meters.of(admin).map(all -> all.values().get(meter));
    }

    /** Returns the processor time of the process so far, in seconds. */
    double cpuSeconds() throws IOException {
        return ProcessStat.of(pid).processorTicks() / TICKS_PER_SECOND;
    }

    /** Returns the bytes of the heap that are in use after a full collection. */
    long heapBytes() throws IOException, InterruptedException {
        String unused = jcmd("GC.run");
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

    private String jcmd(String command) {
        List<String> line = List.of(Programs.ofJdk("jcmd"), Long.toString(pid), command);
        return Programs.check(JCMD_BOUND, line, "");
    }
}
