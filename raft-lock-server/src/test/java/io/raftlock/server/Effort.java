package io.raftlock.server;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Scales randomized tests to the tier that runs them. The counts in their sources are those of
 * {@code scripts/test --release}.
 */
public final class Effort {
    private static final long PERCENT = Long.getLong("test.effort", 100);

    private Effort() {}

    /** Returns how many of the seeds or rounds to run: at least one. */
    public static int scale(int count) {
        return Math.toIntExact(Math.max(1, count * PERCENT / 100));
    }

    /** Scales the tries of every property that sets them. jqwik loads it as a service. */
    public static final class Tries implements AroundPropertyHook {
        @Override
        public PropagationMode propagateTo() {
            return PropagationMode.ALL_DESCENDANTS;
        }

        @Override
        public PropertyExecutionResult aroundProperty(
                PropertyLifecycleContext context, PropertyExecutor property) {
            PropertyAttributes attributes = context.attributes();
            attributes.tries().map(Effort::scale).ifPresent(attributes::setTries);
            return property.execute();
        }
    }
}
