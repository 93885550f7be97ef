package io.raftlock.bench.compare;

import io.raftlock.bench.load.Median;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One figure from each turn of a measurement. */
final class Series {
    private final List<Double> values = new ArrayList<>();

    void add(double value) {
        values.add(value);
    }

    /** Divides turn by turn, so that what slowed both in a turn cancels out. */
    Series over(Series other) {
        Series ratios = new Series();
        for (int turn = 0; turn < values.size(); turn++) {
            ratios.add(values.get(turn) / other.values.get(turn));
        }
        return ratios;
    }

    double last() {
        return values.getLast();
    }

    double median() {
        return Median.of(sorted());
    }

    /** Returns the median, and in parentheses the bounds of the middle half. */
    String text(int decimals) {
        double[] sorted = sorted();
        int quarter = sorted.length / 4;
        return "%s (%s to %s)"
                .formatted(
                        format(median(), decimals),
                        format(sorted[quarter], decimals),
                        format(sorted[sorted.length - 1 - quarter], decimals));
    }

    static String format(double value, int decimals) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }

    private double[] sorted() {
        return values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }
}
