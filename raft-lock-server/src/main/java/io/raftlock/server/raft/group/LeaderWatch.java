package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.engine.EngineElections;
import io.raftlock.server.raft.transport.CrashDetector;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.TransportSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Speeds up the replacement of a leader that is silent ({@link ElectionTimer}) or has crashed
 * ({@link EarlyElection}). Both run on one thread.
 */
final class LeaderWatch implements EarlyElection.Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

    private final ScheduledExecutorService executor = Engine.elections();
    private final CrashDetector detector;

    /** Starts watching. Must be called before the server handles requests. */
    LeaderWatch(Node node, NettyRpcServer server, TransportSettings transport) {
        EngineElections engine = new EngineElections(node);
        PeerId self = node.getNodeId().getPeerId();
        int timeoutMillis = node.getOptions().getElectionTimeoutMs();
        EarlyElection election = new EarlyElection(self, engine, timeoutMillis, this);
        new ElectionTimer(self, engine, timeoutMillis, this).start();
        detector =
                new CrashDetector(
                        transport, peer -> schedule(() -> election.onSuspectedCrash(peer), 0));
        server.reportLeadersTo(detector);
    }

    @Override
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        try {
            executor.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("No early election, as this node is stopping");
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failure) {
            LOG.warn("A step of an election failed: the engine's own timeouts apply", failure);
        }
    }

    @Override
    public void close() {
        detector.close();
        executor.shutdown();
    }
}
