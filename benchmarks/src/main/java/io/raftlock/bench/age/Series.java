package io.raftlock.bench.age;

import io.raftlock.bench.load.Median;

import java.util.List;

/** The samples of one gauge for one node or client, evenly spaced over a run. */
record Series(Gauge gauge, String subject, List<Double> samples) {
    double max() {
        return samples.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    }

    /** Returns the median of the last quarter. */
    double end() {
        return Median.of(sortedQuarter(3));
    }

    /**
     * Returns how far the lowest sample rises from the second quarter to the last. A leak raises
     * this floor, and passing load does not. The first quarter is the warm-up.
     */
    double growth() {
        return sortedQuarter(3)[0] - sortedQuarter(1)[0];
    }

    boolean isWithinBounds() {
        return max() <= gauge.ceiling && growth() <= gauge.maxGrowth;
    }

    private double[] sortedQuarter(int quarter) {
        int from = samples.size() * quarter / 4;
        int to = Math.max(from + 1, samples.size() * (quarter + 1) / 4);
        return samples.subList(from, to).stream()
                .mapToDouble(Double::doubleValue)
                .sorted()
                .toArray();
    }
}
