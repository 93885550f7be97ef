package io.raftlock.client.internal.bridge;

import io.raftlock.client.internal.base.CallbackThreads;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.NettyTransport;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * A client's only access to time, randomness, threads and the network. The simulation replaces it.
 *
 * @param background runs short tasks of the client that may block
 * @param random randomizes retry delays and the order of endpoints; any thread may use it
 * @param secrets generates the secrets of sessions and detached holds; any thread may use it
 * @param threadName the prefix of the names of the client's threads
 * @param host the host name that this process reports to the cluster
 * @param releaseResources runs when the client is closed
 */
public record Platform(
        Loop loop,
        Transport transport,
        Executor background,
        RandomGenerator random,
        RandomGenerator secrets,
        String threadName,
        String host,
        long pid,
        Runnable releaseResources,
        InternalLimits limits) {
    private static final AtomicInteger INSTANCES = new AtomicInteger();

    /**
     * Creates a platform with the real clock, threads and network, for one client.
     *
     * @param tls null for connections that are not encrypted
     */
    public static Platform real(@Nullable Reloaded<TlsClient> tls) {
        String threadName = "raft-lock-client-" + INSTANCES.incrementAndGet();
        NettyLoop loop = new NettyLoop(IoThreads.SHARED);
        NettyTransport transport = new NettyTransport(loop, threadName + "-lookup", tls);
        CallbackThreads background =
                new CallbackThreads(task -> ClientThreads.daemon(threadName + "-background", task));
        return new Platform(
                loop,
                transport,
                background,
                () -> ThreadLocalRandom.current().nextLong(),
                new SecureRandom(),
                threadName,
                MachineName.find(),
                ProcessHandle.current().pid(),
                () -> {
                    transport.shutDown();
                    background.shutDown();
                },
                InternalLimits.STANDARD);
    }
}
