package io.raftlock.bench.compare;

import io.raftlock.bench.load.Meter.Measurement;

import java.util.Locale;

/**
 * The times of a measurement.
 *
 * @param acquire from asking for a lock, or from when it was to be asked for, to having it
 * @param handOff from a release to the next owner; zeros if no caller waited for another
 * @param renewal from asking for a renewal to its answer; zeros if nobody renewed
 * @param longestWaitMicros of any caller for a lock that all want; zero if each has its own
 */
record Latencies(
        Times acquire, Times cycle, Times handOff, Times renewal, double longestWaitMicros) {
    static Latencies of(Measurement measured) {
        return new Latencies(
                Times.of(measured.acquire()),
                Times.of(measured.cycle()),
                Times.of(measured.handOff()),
                Times.of(measured.renewal()),
                measured.longestWaitNanos() / 1e3);
    }

    static String csvHead() {
        return String.join(
                ",",
                Times.csvHead("acquire"),
                Times.csvHead("cycle"),
                Times.csvHead("hand_off"),
                Times.csvHead("renewal"),
                "longest_wait_us");
    }

    String csv() {
        return String.join(
                ",",
                acquire.csv(),
                cycle.csv(),
                handOff.csv(),
                renewal.csv(),
                String.format(Locale.ROOT, "%.1f", longestWaitMicros));
    }
}
