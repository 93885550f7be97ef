package io.raftlock.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** A gateway's platform under a virtual clock, on which a script answers for the leader. */
public final class ScriptedLeader implements GatewayPlatform {
    private record Timer(long dueNanos, long order, FutureTask<Void> task) {}

    private final Queue<Timer> timers =
            new PriorityQueue<>(
                    Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::order));
    private final List<Consumer<ResponseFrame>> connections = new ArrayList<>();
    private final Function<Request, Optional<Response>> script;
    private final long millisPerRequest;
    private long busyUntilMillis;
    private long nowNanos;
    private long scheduled;

    /** The script gets all requests but Hello and Relay. */
    public ScriptedLeader(Function<Request, Optional<Response>> script) {
        this(script, 0);
    }

    /** Creates a leader that needs this much time for each response, and sends them in order. */
    public ScriptedLeader(Function<Request, Optional<Response>> script, long millisPerRequest) {
        this.script = script;
        this.millisPerRequest = millisPerRequest;
    }

    /** Runs everything that is due within this time. */
    public void advance(long millis) {
        long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!timers.isEmpty() && timers.element().dueNanos() <= endNanos) {
            Timer next = timers.remove();
            nowNanos = next.dueNanos();
            next.task().run();
            assertThat(next.task())
                    .satisfiesAnyOf(task -> assertThat(task).isCancelled(), Future::get);
        }
        nowNanos = endNanos;
    }

    /** Pushes the message on all connections. */
    public void push(Response message) {
        List.copyOf(connections)
                .forEach(frames -> frames.accept(new ResponseFrame(ResponseFrame.PUSH, message)));
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        FutureTask<Void> timer = new FutureTask<>(task, null);
        timers.add(
                new Timer(
                        nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis), scheduled++, timer));
        return timer;
    }

    @Override
    public Connection connect(
            GatewayCaller caller, Consumer<ResponseFrame> frames, Runnable onClosed) {
        connections.add(frames);
        deliver(frames, ResponseFrame.PUSH, new Response.Route(1, "n2:7401", false, true));
        return new Connection() {
            @Override
            public void send(RequestFrame frame) {
                answer(frame.request())
                        .ifPresent(response -> deliver(frames, frame.callId(), response));
            }

            @Override
            public void close() {
                connections.remove(frames);
            }
        };
    }

    private Optional<Response> answer(Request request) {
        return switch (request.kind()) {
            case HELLO -> Optional.of(new Response.Welcome(ProtocolLimits.NEWEST_VERSION, "n1"));
            case RELAY -> Optional.of(new Response.Done());
            default -> script.apply(request);
        };
    }

    private void deliver(Consumer<ResponseFrame> frames, long callId, Response response) {
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        busyUntilMillis = Math.max(busyUntilMillis, nowMillis) + millisPerRequest;
        Future<?> _ =
                schedule(
                        () -> frames.accept(new ResponseFrame(callId, response)),
                        busyUntilMillis - nowMillis + 1);
    }
}
