package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;

import io.raftlock.thread.Daemons;
import io.raftlock.thread.GrowingPool;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;

/**
 * Replaces the pools of JRaft that start threads on demand. They lose the task for which a thread
 * is refused, and with it the heartbeats of a follower, a snapshot or an election.
 */
public final class EngineThreads {
    private static final Logger LOG = LoggerFactory.getLogger(EngineThreads.class);

    /** Each follower can block about two of them. */
    private static final int CLOSURE_THREADS = 32;

    /** Votes are handled one at a time anyway, under the node's lock. */
    private static final int RESPONSE_THREADS = 3;

    private static final int RESPONSE_QUEUE_CAPACITY = 10_000;

    /** The followers of all nodes in this JVM are spread over this many threads. */
    private static final int APPEND_THREADS = 16;

    private static final int APPEND_QUEUE_CAPACITY = 32_768;

    /** Sends heartbeats and retries. */
    static final Executor SENDERS = takeOver(PrivateMember.RPC_CLOSURE_POOL, "raft-send");

    /** Handles the responses to appends, in order for each follower. */
    static final FixedThreadsExecutorGroup APPEND_RESPONSES = appendResponses();

    static {
        Executor _ = takeOver(PrivateMember.INTERNAL_CLOSURE_POOL, "raft-closure");
    }

    private EngineThreads() {}

    /**
     * Passes the tasks of a pool in a constant to a new pool. Such a pool has no queue, so without
     * threads it rejects every task.
     */
    private static Executor takeOver(PrivateMember constant, String name) {
        Executor pool = new GrowingPool(CLOSURE_THREADS, name);
        Executor logging = task -> pool.execute(() -> runAndLog(task));
        ThreadPoolExecutor replaced = (ThreadPoolExecutor) constant.get(null);
        replaced.setCorePoolSize(0);
        replaced.setThreadFactory(_ -> null);
        replaced.setRejectedExecutionHandler((task, _) -> logging.execute(task));
        return logging;
    }

    /** The engine submits futures that nobody reads. */
    private static void runAndLog(Runnable task) {
        task.run();
        if (task instanceof Future<?> future && future.state() == Future.State.FAILED) {
            LOG.error("An engine task failed", future.exceptionNow());
        }
    }

    private static FixedThreadsExecutorGroup appendResponses() {
        ThreadFactory threads = Daemons.numbered("raft-append");
        return DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                Stream.generate(() -> new LinkedBlockingQueue<Runnable>(APPEND_QUEUE_CAPACITY))
                        .limit(APPEND_THREADS)
                        .map(queue -> new GrowingPool(1, queue, threads))
                        .toArray(ExecutorService[]::new));
    }

    /**
     * Replaces the pool for responses to votes and snapshot transfers, which the node has created
     * in {@code init}. The node shuts the new one down.
     */
    public static void replaceResponsePool(Node node) {
        Object client = ((NodeImpl) node).getRpcService();
        ExecutorService replaced = (ExecutorService) PrivateMember.RESPONSE_POOL.get(client);
        PrivateMember.RESPONSE_POOL.set(
                client,
                new GrowingPool(
                        RESPONSE_THREADS,
                        new LinkedBlockingQueue<>(RESPONSE_QUEUE_CAPACITY),
                        Daemons.numbered("raft-response")));
        replaced.shutdown();
    }
}
