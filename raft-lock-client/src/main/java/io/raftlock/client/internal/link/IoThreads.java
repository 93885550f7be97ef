package io.raftlock.client.internal.link;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import io.raftlock.client.internal.base.ClientThreads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * I/O threads that clients share. Each client uses one of them for life, so answers that arrive for
 * several clients at once wake one thread and not one for each. The threads start with the first
 * client and end with the last. For use by any thread.
 */
public final class IoThreads {
    private static final Logger LOG = LoggerFactory.getLogger(IoThreads.class);

    /** The threads of all clients in this program. */
    public static final IoThreads SHARED =
            new IoThreads(count(Runtime.getRuntime().availableProcessors()));

    /**
     * One thread handles more calls than a cluster can serve; more threads are for clients of
     * several clusters.
     */
    private static final int MAX_THREADS = 4;

    private static final long STOP_SECONDS = 2;
    private static final String NAME = "raft-lock-io";

    /** More open clients than this are probably a mistake, such as a new client for each call. */
    private static final int MANY_CLIENTS = 10;

    private final int count;
    private @Nullable EventLoopGroup running;
    private int clients;
    private boolean hasWarned;

    public IoThreads(int count) {
        this.count = count;
    }

    static int count(int processors) {
        return Math.max(1, Math.min(MAX_THREADS, processors / 2));
    }

    /** Returns a thread of the kind that accesses Netty's buffers fast. */
    private static Thread newThread(Runnable task) {
        // This kind always inherits thread-locals, so it is created on a thread that has none.
        return CompletableFuture.supplyAsync(
                        () ->
                                ClientThreads.isolated(
                                        () ->
                                                new FastThreadLocalThread(
                                                        ClientThreads.rootGroup(), task, NAME)),
                        creator -> ClientThreads.daemon(NAME + "-maker", creator).start())
                .join();
    }

    /** Netty 4.2 has deprecated this group, and 4.1 does not know its successor. */
    @SuppressWarnings("deprecation")
    private static EventLoopGroup newGroup(int count) {
        return new NioEventLoopGroup(count, IoThreads::newThread);
    }

    synchronized EventLoop join() {
        if (running == null) {
            running = newGroup(count);
        }
        clients++;
        if (clients > MANY_CLIENTS && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{} raft-lock clients are open in this application; one client serves any number of threads, so share one and close the others",
                    clients);
        }
        return running.next();
    }

    /** Gives back a thread of {@link #join}. Once for each client. */
    synchronized void leave() {
        clients--;
        if (clients == 0 && running != null) {
            Future<?> unused = running.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS);
            running = null;
        }
    }
}
