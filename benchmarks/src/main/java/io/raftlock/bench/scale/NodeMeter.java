package io.raftlock.bench.scale;

import io.raftlock.bench.load.ProcessUsage;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.host.ProcessStat;

import java.io.IOException;
import java.util.Optional;

/**
 * Reads what a node says of itself and what its process costs. Linux only.
 *
 * @param admin host:port of the node's pages
 */
record NodeMeter(String admin, long pid) {
    /** What the kernel counts processor time in: 100 a second, as {@code getconf CLK_TCK} says. */
    private static final double TICKS_PER_SECOND = 100;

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
        return new ProcessUsage(pid).heapBytes();
    }
}
