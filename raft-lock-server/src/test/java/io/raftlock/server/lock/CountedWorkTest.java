package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.steps.CountingLoader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The work of a command grows with what it changes, and not with the crowd beside it. Work is
 * counted in steps of the bytecode, so no result depends on the machine.
 *
 * <p>Searches are bounded by {@link Capacity} instead. Every other exception is a call of {@link
 * WorkMeter#allowOnePass} with its reason.
 */
class CountedWorkTest {
    private static final int SMALL = 1_000;
    private static final int LARGE = 10_000;

    /**
     * A logarithm grows by a third, and the depth of one key in a tree varies. A pass grows by 10.
     */
    private static final double MAX_GROWTH = 2;

    private static final CountingLoader LOADER = new CountingLoader(Map.of());

    @ParameterizedTest
    @EnumSource(Crowd.class)
    void workGrowsOnlyWithWhatChanges(Crowd crowd) throws Exception {
        assertThat(LOADER.findings(CountedWorkTest.class, "excessWork", crowd.name())).isEmpty();
    }

    @Test
    void everyKindOfCommandIsMeasured() throws Exception {
        Set<Command.Kind> measured = EnumSet.noneOf(Command.Kind.class);
        for (Crowd crowd : Crowd.values()) {
            LOADER.findings(CountedWorkTest.class, "kindsBeside", crowd.name())
                    .forEach(kind -> measured.add(Command.Kind.valueOf(kind)));
        }
        assertThat(measured).containsExactly(Command.Kind.values());
    }

    static List<String> kindsBeside(String crowd) {
        return Crowd.valueOf(crowd).measure(SMALL).kinds().stream().map(Enum::name).toList();
    }

    /** Describes each cost that grows too fast. To be called in a {@link CountingLoader}. */
    static List<String> excessWork(String crowd) {
        // The first run also counts the initialization of classes.
        Crowd.valueOf(crowd).measure(SMALL);
        Map<String, WorkMeter.Cost> small = Crowd.valueOf(crowd).measure(SMALL).costs();
        Map<String, WorkMeter.Cost> large = Crowd.valueOf(crowd).measure(LARGE).costs();
        List<String> excess = new ArrayList<>();
        small.forEach(
                (what, cost) -> {
                    assertThat(cost.steps()).as("steps of %s", what).isPositive();
                    if (large.get(what).perUnit() > MAX_GROWTH * cost.perUnit()) {
                        excess.add(
                                what
                                        + ": "
                                        + cost
                                        + " beside "
                                        + SMALL
                                        + ", "
                                        + large.get(what)
                                        + " beside "
                                        + LARGE);
                    }
                });
        return excess;
    }
}
