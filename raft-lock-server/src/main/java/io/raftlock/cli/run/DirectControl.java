package io.raftlock.cli.run;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that was started without {@code scripts/raft-lock}, and so has to catch the signals and
 * start the job itself. It keeps SIGQUIT and SIGUSR2 for its own use, and passes on no descriptor
 * above 2. A shutdown hook would not learn which signal came. {@code sun.misc.Signal} is called by
 * reflection, because the warning of the compiler about it cannot be suppressed.
 */
final class DirectControl implements JobControl {
    private static final List<String> NAMES = List.of("HUP", "INT", "TERM", "USR1", "WINCH");
    private static final int MAX_PENDING = 64;

    private final BlockingQueue<PassedSignal> pending = new ArrayBlockingQueue<>(MAX_PENDING);
    private final Map<Object, Object> before = new HashMap<>();

    @Override
    public boolean keepsArguments() {
        return false;
    }

    @Override
    public void catchSignals() {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            MethodHandle offer =
                    MethodHandles.lookup()
                            .bind(
                                    pending,
                                    "offer",
                                    MethodType.methodType(boolean.class, Object.class));
            for (String name : NAMES) {
                Object signal = signalType.getConstructor(String.class).newInstance(name);
                MethodHandle enqueue =
                        MethodHandles.dropArguments(
                                offer.bindTo(PassedSignal.valueOf(name)), 0, signalType);
                Object handler = MethodHandleProxies.asInterfaceInstance(handlerType, enqueue);
                before.put(signal, handle(signal, handler));
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "this JVM does not let applications catch signals", failure);
        }
    }

    /** Sets a handler, and returns the one before. */
    private static Object handle(Object signal, Object handler)
            throws ReflectiveOperationException {
        return signal.getClass()
                .getMethod("handle", signal.getClass(), Class.forName("sun.misc.SignalHandler"))
                .invoke(null, signal, handler);
    }

    @Override
    public State state() {
        return State.RUNNING;
    }

    @Override
    public Job prepare(Path gate, List<String> command, long token, String lock)
            throws IOException {
        return Job.prepare(
                gate,
                command,
                Map.of("RAFT_LOCK_TOKEN", Long.toString(token), "RAFT_LOCK_NAME", lock));
    }

    @Override
    public Optional<ReceivedSignal> awaitSignal(Duration longest) throws InterruptedException {
        return Optional.ofNullable(pending.poll(longest.toNanos(), TimeUnit.NANOSECONDS))
                .map(signal -> new ReceivedSignal(signal, false));
    }

    @Override
    public void close() {
        try {
            for (Map.Entry<Object, Object> each : before.entrySet()) {
                handle(each.getKey(), each.getValue());
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a signal handler cannot be restored", failure);
        }
    }
}
