package io.raftlock.client.internal.session;

import io.raftlock.client.internal.hold.Hold;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The holds that were granted early, and whose committed grant has not arrived. They can be used
 * and released like any other. But a new leader may still see them as waits, so requests that rely
 * on the hold being in the log are put off. Owned by the loop.
 */
final class ProvisionalHolds {
    private record Provisional(long owner, List<Runnable> deferred) {}

    /** Keyed by the acquire's request number. */
    private final Map<Long, Provisional> holds = new LinkedHashMap<>();

    private int deferredDetaches;

    void add(long number, long owner) {
        holds.put(number, new Provisional(owner, new ArrayList<>(0)));
    }

    Collection<Long> numbers() {
        return holds.keySet();
    }

    /** Puts the step off if the hold is provisional, and returns whether it did. */
    boolean defer(Hold hold, Runnable step) {
        Provisional provisional = holds.get(hold.number());
        return provisional != null && provisional.deferred().add(step);
    }

    /** As {@link #defer}, for a detach, which a client that closes has to wait for. */
    boolean deferDetach(Hold hold, Runnable detach) {
        boolean isDeferred =
                defer(
                        hold,
                        () -> {
                            deferredDetaches--;
                            detach.run();
                        });
        deferredDetaches += isDeferred ? 1 : 0;
        return isDeferred;
    }

    boolean hasDeferredDetach() {
        return deferredDetaches > 0;
    }

    /** Puts the step off if the owner has a provisional hold, and returns whether it did. */
    boolean deferForOwner(long owner, Runnable step) {
        Provisional provisional = of(owner);
        return provisional != null && provisional.deferred().add(step);
    }

    boolean has(long owner) {
        return of(owner) != null;
    }

    private @Nullable Provisional of(long owner) {
        for (Provisional provisional : holds.values()) {
            if (provisional.owner() == owner) {
                return provisional;
            }
        }
        return null;
    }

    /** Called when the hold is known to be in the log, or has ended. */
    void settle(long number) {
        Provisional provisional = holds.isEmpty() ? null : holds.remove(number);
        if (provisional != null) {
            provisional.deferred().forEach(Runnable::run);
        }
    }

    void settleAll() {
        List.copyOf(holds.keySet()).forEach(this::settle);
    }
}
