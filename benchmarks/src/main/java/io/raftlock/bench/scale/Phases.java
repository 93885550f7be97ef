package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/** Runs the phases of a scenario, and reports the costliest entry of each. Owned by one thread. */
final class Phases {
    private static final double MAX_ENTRY_MILLIS = 100;

    interface Work {
        void run() throws InterruptedException;
    }

    private final Nodes nodes;
    private final Bystander bystander;
    private final List<EntryTimes> times = new ArrayList<>();

    Phases(Nodes nodes, Bystander bystander) throws IOException, InterruptedException {
        this.nodes = nodes;
        this.bystander = bystander;
        for (int node = 0; node < nodes.count(); node++) {
            times.add(new EntryTimes(nodes.folder(node)));
        }
        // The start of the nodes belongs to no phase.
        LongSummaryStatistics unusedTimes = entriesSinceLastCall();
        double unusedCycle = bystander.longestCycleMillis();
    }

    /** Runs a phase. Each entry counts towards the first phase that ends after it. */
    void measure(Report.Part part, String phase, Work work)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        work.run();
        double seconds = Seconds.since(start);
        LongSummaryStatistics nanos = entriesSinceLastCall();
        if (nanos.getCount() == 0) {
            throw new LoadFailure("the nodes timed no entry during the phase " + phase);
        }
        part.addBounded(
                phase + ": CPU time of the costliest entry",
                nanos.getMax() / 1e6,
                "ms",
                MAX_ENTRY_MILLIS);
        part.add(phase + ": duration", seconds, "s");
        part.add(phase + ": longest cycle of the bystander", bystander.longestCycleMillis(), "ms");
    }

    private LongSummaryStatistics entriesSinceLastCall() throws IOException, InterruptedException {
        nodes.awaitApplied();
        LongSummaryStatistics all = new LongSummaryStatistics();
        for (EntryTimes node : times) {
            all.combine(node.next());
        }
        return all;
    }
}
