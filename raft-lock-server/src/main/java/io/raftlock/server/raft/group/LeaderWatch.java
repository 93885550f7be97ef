package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;

import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.engine.EngineElections;
import io.raftlock.server.raft.transport.CrashDetector;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.TransportSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Holds an early election, on a thread of its own, when the transport reports a crash. */
final class LeaderWatch implements EarlyElection.Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

    private final ScheduledExecutorService thread = Engine.elections();
    private final CrashDetector detector;

    /** Must be created before the server handles requests. */
    LeaderWatch(Node node, NettyRpcServer server, TransportSettings transport) {
        EarlyElection election =
                new EarlyElection(
                        node.getNodeId().getPeerId(),
                        new EngineElections(node),
                        node.getOptions().getElectionTimeoutMs(),
                        this);
        detector = new CrashDetector(transport, peer -> schedule(() -> election.crashed(peer), 0));
        server.reportLeadersTo(detector);
    }

    @Override
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        try {
            Future<?> unused = thread.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("No early election, as this node is stopping");
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failure) {
            LOG.warn("An early election failed: the election timeout applies", failure);
        }
    }

    @Override
    public void close() {
        detector.close();
        thread.shutdown();
    }
}
