package io.raftlock.server.simulation;

import io.raftlock.harness.mutation.SourceChange;
import io.raftlock.server.mutation.ReloadingLoader;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The server, the client and the simulation once more, loaded apart from the rest, with classes
 * compiled from sources that a mutation has changed.
 */
final class MutatedServer extends ReloadingLoader {

    private MutatedServer(Map<String, byte[]> changed) {
        super("io[.]raftlock[.](server|client|connection)[.].*", changed, UnaryOperator.identity());
    }

    static MutatedServer with(List<SourceChange> changes) throws IOException {
        Map<String, byte[]> changed = new HashMap<>();
        for (SourceChange change : changes) {
            changed.putAll(change.compiled(Path.of("src", "main", "java")));
        }
        return new MutatedServer(changed);
    }

    /** Runs a property test once, and returns what it found. */
    Optional<String> run(Class<?> test, String property, long seed)
            throws ReflectiveOperationException {
        Class<?> mutated = loadClass(test.getName());
        Constructor<?> constructor = mutated.getDeclaredConstructor();
        Method method = mutated.getDeclaredMethod(property, long.class);
        constructor.setAccessible(true); // One package in two loaders is two packages.
        method.setAccessible(true);
        try {
            method.invoke(constructor.newInstance(), seed);
            return Optional.empty();
        } catch (InvocationTargetException found) {
            return Optional.of(String.valueOf(found.getCause()));
        }
    }

    /** Runs one schedule, and returns what it found. */
    Optional<String> run(Narrowed schedules, long seed) throws ReflectiveOperationException {
        return invoke("runHere", schedules, seed);
    }

    /** Runs one load, and returns what it found. */
    Optional<String> run(Load load, long seed) throws ReflectiveOperationException {
        return invoke("loadHere", load, seed);
    }

    /** Runs one scenario, and returns what it found. */
    Optional<String> run(ReachScenario scenario, long seed) throws ReflectiveOperationException {
        return invoke("reachHere", scenario, seed);
    }

    private Optional<String> invoke(String method, Enum<?> input, long seed)
            throws ReflectiveOperationException {
        try {
            Method run =
                    loadClass(MutatedServer.class.getName())
                            .getDeclaredMethod(method, String.class, long.class);
            run.setAccessible(true); // One package in two loaders is two packages.
            run.invoke(null, input.name(), seed);
            return Optional.empty();
        } catch (InvocationTargetException found) {
            Throwable cause = found.getCause();
            if (cause.getClass().getName().equals(Violation.class.getName())) {
                return Optional.of(String.valueOf(cause.getMessage()));
            }
            throw new AssertionError("the mutated server does not run", cause);
        }
    }

    static void runHere(String schedules, long seed) {
        Simulation.run(Narrowed.valueOf(schedules).schedule(seed));
    }

    static void reachHere(String scenario, long seed) {
        ReachScenario.valueOf(scenario).run(seed);
    }

    static void loadHere(String load, long seed) {
        Load.valueOf(load).run(seed);
    }
}
