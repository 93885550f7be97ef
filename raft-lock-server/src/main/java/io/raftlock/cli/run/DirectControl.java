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
 * Job control for a JVM started without {@code scripts/raft-lock}. Such a JVM must catch signals
 * and start the job itself. The JVM reserves SIGQUIT and SIGUSR2, so they cannot be forwarded, and
 * the job inherits no file descriptor above 2.
 *
 * <p>A shutdown hook cannot tell which signal arrived, so this class uses {@code sun.misc.Signal}.
 * It does so by reflection, because the compiler's warning about {@code sun.misc} cannot be
 * suppressed.
 */
final class DirectControl implements JobControl {
    private static final List<String> SIGNAL_NAMES = List.of("HUP", "INT", "TERM", "USR1", "WINCH");
    private static final int MAX_PENDING = 64;

    private final BlockingQueue<ForwardedSignal> pendingSignals =
            new ArrayBlockingQueue<>(MAX_PENDING);
    private final Map<Object, Object> previousHandlers = new HashMap<>();
    private boolean wasAskedToStop;

    /** Returns false, because the JVM decodes and re-encodes arguments in the locale's charset. */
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
                                    pendingSignals,
                                    "offer",
                                    MethodType.methodType(boolean.class, Object.class));
            for (String name : SIGNAL_NAMES) {
                Object signal = signalType.getConstructor(String.class).newInstance(name);
                MethodHandle enqueue =
                        MethodHandles.dropArguments(
                                offer.bindTo(ForwardedSignal.valueOf(name)), 0, signalType);
                Object handler = MethodHandleProxies.asInterfaceInstance(handlerType, enqueue);
                previousHandlers.put(signal, installHandler(signal, handler));
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "this JVM does not let applications catch signals", failure);
        }
    }

    /** Installs a handler, and returns the previous one. */
    private static Object installHandler(Object signal, Object handler)
            throws ReflectiveOperationException {
        return signal.getClass()
                .getMethod("handle", signal.getClass(), Class.forName("sun.misc.SignalHandler"))
                .invoke(null, signal, handler);
    }

    @Override
    public boolean wasAskedToStop() {
        return wasAskedToStop;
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
    public Optional<ReceivedSignal> awaitSignal(Duration timeout) throws InterruptedException {
        ForwardedSignal next = pendingSignals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        wasAskedToStop |= next != null && next.asksToStop();
        return Optional.ofNullable(next)
                .map(signal -> new ReceivedSignal(signal, /* isBroadcast= */ false));
    }

    @Override
    public void close() {
        try {
            for (Map.Entry<Object, Object> entry : previousHandlers.entrySet()) {
                installHandler(entry.getKey(), entry.getValue());
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a signal handler cannot be restored", failure);
        }
    }
}
