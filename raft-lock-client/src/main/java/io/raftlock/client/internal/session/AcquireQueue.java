package io.raftlock.client.internal.session;

import io.raftlock.client.internal.request.AcquireCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A session's acquires that are known to be queued in the cluster. Owned by the loop. */
final class AcquireQueue {
    /** Keyed by request number, in polling order; see {@link #nextNumbersToPoll}. */
    private final Map<Long, AcquireCall> calls = new LinkedHashMap<>();

    void add(AcquireCall call) {
        calls.put(call.number(), call);
    }

    void remove(AcquireCall call) {
        calls.remove(call.number());
    }

    @Nullable AcquireCall find(long number) {
        return calls.get(number);
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    Collection<Long> numbers() {
        return calls.keySet();
    }

    Collection<AcquireCall> calls() {
        return calls.values();
    }

    /**
     * Returns the request numbers whose status the next keep-alive polls, in case a grant was lost
     * in transit. If there are more than the limit, successive polls rotate through them.
     */
    List<Long> nextNumbersToPoll(int limit) {
        int count = Math.min(calls.size(), limit);
        List<Long> numbers = new ArrayList<>(count);
        Iterator<Long> pollingOrder = calls.keySet().iterator();
        while (numbers.size() < count) {
            numbers.add(pollingOrder.next());
        }
        if (count < calls.size()) {
            numbers.forEach(number -> calls.put(number, calls.remove(number)));
        }
        return numbers;
    }
}
