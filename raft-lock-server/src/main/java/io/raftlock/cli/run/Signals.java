package io.raftlock.cli.run;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Catches the signals that are passed on to a job, until it is closed. The JVM keeps SIGQUIT and
 * SIGUSR2 for itself. A shutdown hook would not learn which signal came. {@code sun.misc.Signal} is
 * called by reflection, because the warning of the compiler about it cannot be suppressed.
 */
final class Signals implements AutoCloseable {
    private static final List<String> NAMES = List.of("HUP", "INT", "TERM", "USR1");
    private static final int MAX_PENDING = 64;

    /** A signal, named without "SIG". */
    record Caught(String name, int number) {}

    private final BlockingQueue<Caught> pending = new ArrayBlockingQueue<>(MAX_PENDING);
    private final Map<Object, Object> before = new HashMap<>();
    private final Method handle;

    Signals() {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            handle = signalType.getMethod("handle", signalType, handlerType);
            MethodHandle offer =
                    MethodHandles.lookup()
                            .bind(
                                    pending,
                                    "offer",
                                    MethodType.methodType(boolean.class, Object.class));
            for (String name : NAMES) {
                Object signal = signalType.getConstructor(String.class).newInstance(name);
                int number = (int) signalType.getMethod("getNumber").invoke(signal);
                MethodHandle enqueue =
                        MethodHandles.dropArguments(
                                offer.bindTo(new Caught(name, number)), 0, signalType);
                Object handler = MethodHandleProxies.asInterfaceInstance(handlerType, enqueue);
                before.put(signal, handle.invoke(null, signal, handler));
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "this JVM does not let programs catch signals", failure);
        }
    }

    Optional<Caught> await(Duration longest) throws InterruptedException {
        return Optional.ofNullable(pending.poll(longest.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public void close() {
        try {
            for (Map.Entry<Object, Object> each : before.entrySet()) {
                handle.invoke(null, each.getKey(), each.getValue());
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a signal handler cannot be put back", failure);
        }
    }
}
