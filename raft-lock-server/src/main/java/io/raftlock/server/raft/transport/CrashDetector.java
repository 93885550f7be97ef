package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Detects that a leader's process has ended: all connections on which it sent append requests are
 * closed, and its host refuses a new one. Neither is enough alone, as a firewall can cause each.
 * Owned by a dedicated event loop, which carries no Raft traffic.
 *
 * <p>A probe opens a TCP connection and closes it without sending any data. A process that is
 * exiting may still accept connections, so probes are repeated a few times, unless the leader
 * reconnects.
 */
public final class CrashDetector implements AutoCloseable {
    static final int MAX_PROBES = 8;
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final int CONNECT_TIMEOUT_MILLIS = 250;

    private final Endpoint self;
    private final LinkFaults faults;
    private final EventLoop loop = Sockets.loops(1, "raft-probe").next();
    private final Consumer<PeerId> onCrash;
    private final Bootstrap probeBootstrap;

    /** The nodes that have a connection or are being probed. */
    private final Map<PeerId, Watch> watches = new HashMap<>();

    /**
     * A leader's count of open connections. Kept until the last connection has closed and probing
     * has finished.
     */
    private static final class Watch {
        private int connections;
    }

    /**
     * Creates a detector, which must be closed.
     *
     * @param onCrash runs on the detector's event loop and must not block; also called for a node
     *     that no longer leads
     */
    public CrashDetector(TransportSettings settings, Consumer<PeerId> onCrash) {
        this.self = settings.self();
        this.faults = settings.faults();
        this.onCrash = onCrash;
        probeBootstrap =
                Sockets.client()
                        .group(loop)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        .handler(new Initializer(channel -> {}));
    }

    /** Must be called for the first append request on each connection, from any thread. */
    void watch(String sender, Channel connection) {
        PeerId leader = new PeerId();
        if (leader.parse(sender)) {
            schedule(0, () -> opened(leader));
            connection.closeFuture().addListener(done -> schedule(0, () -> closed(leader)));
        }
    }

    private void opened(PeerId leader) {
        Watch watch = watches.get(leader);
        if (watch == null || watch.connections == 0) {
            watch = new Watch();
            watches.put(leader, watch);
        }
        watch.connections++;
    }

    private void closed(PeerId leader) {
        Watch watch = watches.get(leader);
        if (watch != null && --watch.connections == 0) {
            probe(leader, watch, 1);
        }
    }

    private void probe(PeerId leader, Watch watch, int attempt) {
        if (watches.get(leader) != watch) {
            return;
        }
        // Give up after the last probe, or if a fault injected by a test has cut the link.
        if (attempt > MAX_PROBES || !new Link(self, leader.getEndpoint(), faults).isOpen()) {
            watches.remove(leader);
            return;
        }
        ChannelFuture connect = probeBootstrap.connect(leader.getIp(), leader.getPort());
        connect.addListener(
                done -> {
                    connect.channel().close();
                    if (!isConnectionRefused(done.cause())) {
                        long pauseMillis = FIRST_PAUSE_MILLIS << (attempt - 1);
                        schedule(pauseMillis, () -> probe(leader, watch, attempt + 1));
                    } else if (watches.remove(leader, watch)) {
                        onCrash.accept(leader);
                    }
                });
    }

    /**
     * Whether the connection was refused. Checks the exception type, as the message depends on the
     * locale. The operating system's connect timeout has the same type, but cannot occur here,
     * because the probe's own timeout fires much earlier.
     */
    static boolean isConnectionRefused(@Nullable Throwable failure) {
        return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    }

    @Override
    public void close() {
        Sockets.stop(loop.parent());
    }

    private void schedule(long millis, Runnable step) {
        try {
            if (millis == 0) {
                loop.execute(step);
            } else {
                loop.schedule(step, millis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException stopped) {
            // This node is stopping, and needs no leader any more.
        }
    }
}
