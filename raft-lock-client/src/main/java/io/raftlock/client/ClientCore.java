package io.raftlock.client;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The parts of a client, put together. */
record ClientCore(
        String name,
        SessionKeeper keeper,
        SessionEvents events,
        Calls calls,
        Commands commands,
        Elections elections,
        Shutdown shutdown) {

    static ClientCore create(
            RaftLockClient.Builder builder, RaftLockClient.Parts parts, RandomGenerator random) {
        Loop loop = parts.loop();
        Callbacks callbacks =
                new Callbacks(loop, parts.threadName() + "-callback", builder.callbackExecutor);
        String name = builder.clientName.isEmpty() ? parts.threadName() : builder.clientName;
        SessionEvents events = new SessionEvents(callbacks);
        Endpoints endpoints = new Endpoints(builder.endpoints, random);
        ClientMetrics metrics = builder.metrics.apply(name);
        long ttlNanos = builder.sessionTtl.toNanos();
        long silenceNanos = silenceNanos(ttlNanos);
        SessionKeeper keeper =
                new SessionKeeper(
                        loop,
                        owner ->
                                new LeaderLink(
                                        loop,
                                        parts.transport(),
                                        endpoints,
                                        random,
                                        new LeaderLink.Settings(builder.hello(), silenceNanos),
                                        owner),
                        callbacks,
                        new SessionKeeper.Watches(
                                events,
                                new ConnectionWatch(
                                        loop, events, metrics, silenceNanos, endpoints::failures),
                                new Outage(
                                        loop,
                                        endpoints,
                                        builder.requestTimeout,
                                        builder.whenUnavailable),
                                new LongWaits(loop, builder.longWaitThreshold)),
                        new SessionOpener.Settings(builder.metadata(), ttlNanos),
                        random);
        Calls calls =
                new Calls(
                        loop, keeper, callbacks, endpoints, builder, new OpenCalls(loop, metrics));
        Elections elections = new Elections(loop, keeper, callbacks, parts.threadName());
        return new ClientCore(
                name,
                keeper,
                events,
                calls,
                new Commands(loop, keeper, builder.requestTimeout, calls::unavailable),
                elections,
                new Shutdown(
                        loop,
                        keeper,
                        elections,
                        callbacks,
                        () -> {
                            parts.releaseResources().run();
                            metrics.close();
                        }));
    }

    /** Returns after how much silence a node counts as dead. */
    private static long silenceNanos(long ttlNanos) {
        long shortest = TimeUnit.MILLISECONDS.toNanos(500);
        long longest = TimeUnit.SECONDS.toNanos(2);
        return Math.max(shortest, Math.min(longest, ttlNanos / 6));
    }
}
