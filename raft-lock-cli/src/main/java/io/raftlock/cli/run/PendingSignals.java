package io.raftlock.cli.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds signals briefly before they are forwarded to the job, and merges duplicate reports of a
 * signal. A broadcast (a signal sent to every process) reaches the processes one at a time, so it
 * takes a moment after the first report to learn whether the job also received the signal. For use
 * by one thread.
 */
final class PendingSignals {
    /**
     * How long a broadcast may take to reach every process, in hundredths of a second. After this
     * time, a signal is <em>settled</em>: no more reports of it are expected.
     */
    static final long SETTLE_CENTIS = 25;

    private record PendingSignal(ReceivedSignal received, long dueCentis) {}

    private final Map<ForwardedSignal, PendingSignal> pendingBySignal = new LinkedHashMap<>();

    void add(ReceivedSignal received, long nowCentis) {
        PendingSignal firstReport = pendingBySignal.get(received.signal());
        if (firstReport == null) {
            pendingBySignal.put(
                    received.signal(), new PendingSignal(received, nowCentis + SETTLE_CENTIS));
        } else if (received.isBroadcast()) {
            pendingBySignal.put(
                    received.signal(), new PendingSignal(received, firstReport.dueCentis()));
        }
    }

    /**
     * Removes and returns the signals first reported at least {@link #SETTLE_CENTIS} ago, in the
     * order of their arrival.
     */
    List<ReceivedSignal> takeSettled(long nowCentis) {
        List<ReceivedSignal> settledSignals =
                pendingBySignal.values().stream()
                        .filter(each -> nowCentis >= each.dueCentis())
                        .map(PendingSignal::received)
                        .toList();
        settledSignals.forEach(each -> pendingBySignal.remove(each.signal()));
        return settledSignals;
    }
}
