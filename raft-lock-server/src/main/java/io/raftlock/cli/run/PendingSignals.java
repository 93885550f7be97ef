package io.raftlock.cli.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges duplicate reports of a signal. A broadcast reaches processes one at a time, so it takes a
 * moment after the first report to learn whether the job also received the signal. For use by one
 * thread.
 */
final class PendingSignals {
    /** How long a sender may take to reach every process. */
    static final long SETTLE_CENTIS = 25;

    private record Pending(ReceivedSignal received, long dueCentis) {}

    private final Map<PassedSignal, Pending> pending = new LinkedHashMap<>();

    void add(ReceivedSignal received, long nowCentis) {
        Pending first = pending.get(received.signal());
        if (first == null) {
            pending.put(received.signal(), new Pending(received, nowCentis + SETTLE_CENTIS));
        } else if (received.isBroadcast()) {
            pending.put(received.signal(), new Pending(received, first.dueCentis()));
        }
    }

    /** Removes and returns the signals that have settled, in the order of their arrival. */
    List<ReceivedSignal> takeSettled(long nowCentis) {
        List<ReceivedSignal> settled =
                pending.values().stream()
                        .filter(each -> nowCentis >= each.dueCentis())
                        .map(Pending::received)
                        .toList();
        settled.forEach(each -> pending.remove(each.signal()));
        return settled;
    }
}
