package io.raftlock.client.internal;

import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.ClientSettings;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.calls.AcquireRouter;
import io.raftlock.client.internal.calls.Calls;
import io.raftlock.client.internal.calls.Queries;
import io.raftlock.client.internal.hold.WatchedHolds;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.client.internal.locks.Elections;
import io.raftlock.client.internal.locks.Locks;
import io.raftlock.connection.ClusterPin;

/** The assembled components of a client. */
public record ClientCore(
        String name, Locks locks, Queries queries, AcquireRouter router, Shutdown shutdown) {
    private static final ClientLog LOG = new ClientLog(ClientCore.class);

    public static ClientCore create(ClientSettings settings, Platform platform) {
        String name =
                settings.clientName().isEmpty() ? platform.threadName() : settings.clientName();
        SupervisedLoop loop = new SupervisedLoop(platform.loop());
        ClientContext context =
                new ClientContext(
                        settings,
                        platform,
                        loop,
                        new Callbacks(
                                loop,
                                platform.threadName() + "-callback",
                                settings.callbackExecutor()),
                        settings.metrics().apply(name),
                        new Endpoints(settings.endpoints(), platform.random()),
                        new ClusterPin(settings.cluster(), warning -> LOG.warn("{}", warning)));
        AcquireRouter router = new AcquireRouter(context);
        WatchedHolds watchedHolds = new WatchedHolds(loop, context.callbacks());
        Calls calls = Calls.of(context, router, watchedHolds);
        Elections elections = new Elections(context, router);
        // After an internal failure: dispatch the pending callbacks, then reset the client's state.
        loop.start(
                () -> {
                    context.callbacks().handOverGathered();
                    router.restart();
                });
        loop.watch(watchedHolds);
        return new ClientCore(
                name,
                new Locks(calls, elections),
                calls.queries(),
                router,
                new Shutdown(context, router, elections, watchedHolds));
    }
}
