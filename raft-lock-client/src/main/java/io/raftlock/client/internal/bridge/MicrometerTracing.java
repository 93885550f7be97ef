package io.raftlock.client.internal.bridge;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.bridge.ClientMetrics.Outcome;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Reports waits for locks to Micrometer's Observation API. The API is optional, so no other class
 * may load its types. For use by any thread except the event loop.
 */
public final class MicrometerTracing implements ClientTracing {
    private static final ClientLog LOG = new ClientLog(MicrometerTracing.class);
    private static final String NAME = "raftlock.acquire";
    private static final String LOCK = "raftlock.lock";
    private static final String OUTCOME = "raftlock.outcome";

    private final ObservationRegistry registry;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private MicrometerTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    public static ClientTracing create(ObservationRegistry registry) {
        return new MicrometerTracing(registry);
    }

    @Override
    public Span startWait(LockRequest lock) {
        // Awaiting a latch is implemented as an acquire, but neither traces nor metrics report it
        // as one.
        if (lock.mode().kind() == LockMode.Kind.LATCH) {
            return Span.NONE;
        }
        Observation observation = getSafely(() -> create(lock));
        if (observation == null) {
            return Span.NONE;
        }
        // The observation is stopped later even if starting it fails, because the handlers before
        // the faulty one have seen it start.
        runSafely(observation::start);
        return new ObservationSpan(observation);
    }

    private Observation create(LockRequest lock) {
        return Observation.createNotStarted(NAME, registry)
                .highCardinalityKeyValue(LOCK, LockKey.labelOf(lock.name(), lock.terms().others()));
    }

    @Override
    public Executor captureContext() {
        Observation current = getSafely(registry::getCurrentObservation);
        return current == null ? Runnable::run : task -> runInScope(current, task);
    }

    private void runInScope(Observation observation, Runnable task) {
        Observation.Scope outerScope = getSafely(registry::getCurrentObservationScope);
        Observation.Scope scope = getSafely(observation::openScope);
        try {
            task.run();
        } finally {
            if (scope != null) {
                runSafely(scope::close);
            }
            // Restore the outer scope explicitly: a handler that throws would leave the inner
            // scope current on this pooled thread.
            runSafely(() -> registry.setCurrentObservationScope(outerScope));
        }
    }

    private void runSafely(Runnable applicationCode) {
        Object _ =
                getSafely(
                        () -> {
                            applicationCode.run();
                            return null;
                        });
    }

    /**
     * Runs application code and returns its result, or null if it throws. A faulty observation
     * handler must not prevent locks from working.
     */
    private <T> @Nullable T getSafely(Supplier<@Nullable T> applicationCode) {
        try {
            return applicationCode.get();
        } catch (Throwable thrown) {
            // Throwable, because some languages throw checked exceptions without declaring them.
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn(
                        "an observation handler threw an exception, so traces may be incomplete;"
                                + " further ones are not logged",
                        thrown);
            }
            return null;
        }
    }

    private final class ObservationSpan implements Span {
        private final Observation observation;
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        ObservationSpan(Observation observation) {
            this.observation = observation;
        }

        @Override
        public void end(Outcome outcome) {
            stop(outcome, null);
        }

        @Override
        public void fail(Throwable thrown) {
            if (thrown instanceof InterruptedException) {
                stop(Outcome.CANCELLED, null);
            } else if (thrown instanceof LockRefusedException
                    || thrown instanceof IllegalArgumentException) {
                stop(Outcome.REFUSED, thrown);
            } else {
                stop(Outcome.FAILED, thrown);
            }
        }

        private void stop(Outcome outcome, @Nullable Throwable error) {
            if (!hasEnded.compareAndSet(false, true)) {
                return;
            }
            if (error != null) {
                runSafely(() -> observation.error(error));
            }
            runSafely(
                    () ->
                            observation
                                    .lowCardinalityKeyValue(
                                            OUTCOME, outcome.name().toLowerCase(Locale.ROOT))
                                    .stop());
        }
    }
}
