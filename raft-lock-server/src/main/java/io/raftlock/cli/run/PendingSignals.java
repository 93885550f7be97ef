package io.raftlock.cli.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges duplicate reports of a signal. A broadcast (a signal sent to every process) reaches the
 * processes one at a time, so it takes a moment after the first report to learn whether the job
 * also received the signal. For use by one thread.
 */
final class PendingSignals {
    /** How long a sender may take to reach every process. */
    static final long SETTLE_CENTIS = 25;

    private record Pending(ReceivedSignal received, long dueCentis) {}

    private final Map<PassedSignal, Pending> pending = new LinkedHashMap<>();

    void add(ReceivedSignal received, long nowCentis) {
        Pending firstReport = pending.get(received.signal());
        if (firstReport == null) {
            pending.put(received.signal(), new Pending(received, nowCentis + SETTLE_CENTIS));
        } else if (received.isBroadcast()) {
            pending.put(received.signal(), new Pending(received, firstReport.dueCentis()));
        }
    }

    /**
     * Removes and returns the signals first reported at least {@link #SETTLE_CENTIS} ago, in the
     * order of their arrival.
     */
    List<ReceivedSignal> takeSettled(long nowCentis) {
        List<ReceivedSignal> settledSignals =
                pending.values().stream()
                        .filter(each -> nowCentis >= each.dueCentis())
                        .map(Pending::received)
                        .toList();
        settledSignals.forEach(each -> pending.remove(each.signal()));
        return settledSignals;
    }
}
