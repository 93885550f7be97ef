package io.raftlock.chaos.run;

import io.raftlock.chaos.client.WorkloadSpec;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLog;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Writes the events of a run to its history, and counts some of them. Thread-safe. */
final class Recorder implements Consumer<Event> {
    private final EventLog log;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong complaints = new AtomicLong();
    private final Map<Long, Event.Invoked> calls = new ConcurrentHashMap<>();
    private final Set<String> haveAnswers = ConcurrentHashMap.newKeySet();
    private final Map<Event.Action, Long> lastOkNanos = new ConcurrentHashMap<>();
    private volatile boolean isSwept;

    Recorder(EventLog log) {
        this.log = log;
    }

    @Override
    public void accept(Event event) {
        if (event instanceof Event.Invoked invoked) {
            calls.put(invoked.call(), invoked);
        } else if (event instanceof Event.Returned returned) {
            answered(returned);
        } else if (event instanceof Event.ClientEnded ended) {
            calls.values().removeIf(call -> call.client().equals(ended.client()));
        } else if (event instanceof Event.NodeEnded ended && !ended.wanted()) {
            complaints.incrementAndGet();
        } else if (event instanceof Event.Noted noted && noted.kind().equals(WorkloadSpec.SWEPT)) {
            isSwept = true;
        } else if (event instanceof Event.Noted noted && Judge.isComplaint(noted)) {
            complaints.incrementAndGet();
        }
        log.append(event);
    }

    private void answered(Event.Returned returned) {
        answered.incrementAndGet();
        Event.Invoked call = calls.remove(returned.call());
        if (call != null && returned.result() == Event.Result.OK) {
            haveAnswers.add(call.client());
            lastOkNanos.merge(call.action(), returned.atNanos(), Math::max);
        }
    }

    /** Returns how many calls have returned. */
    long answered() {
        return answered.get();
    }

    /** Returns how many events point to a failure. Only the checks can tell for certain. */
    long complaints() {
        return complaints.get();
    }

    /** Whether the final client has tried all locks. */
    boolean hasSwept() {
        return isSwept;
    }

    /** Whether each kind of call that has ever succeeded has done so since that time. */
    boolean haveAllSucceededSince(long nanos) {
        return lastOkNanos.values().stream().allMatch(last -> last >= nanos);
    }

    /** Whether a running client still waits for a call that it made before that time. */
    boolean hasOpenCallFromBefore(long nanos) {
        return calls.values().stream().anyMatch(call -> call.atNanos() - nanos < 0);
    }

    /** Whether a call of this client has succeeded. */
    boolean hasAnswered(String client) {
        return haveAnswers.contains(client);
    }
}
