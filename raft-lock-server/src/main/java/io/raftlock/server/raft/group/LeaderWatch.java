package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;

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

/**
 * Speeds up the replacement of a leader that is silent ({@link ElectionTimer}), has crashed ({@link
 * EarlyElection}) or is still replaying its log ({@link ReplayHandover}). All three run on one
 * thread.
 */
final class LeaderWatch implements EarlyElection.Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

    private final ScheduledExecutorService executor = Engine.elections();
    private final CrashDetector detector;

    /** Starts watching. Must be called before the server handles requests. */
    LeaderWatch(Node node, NettyRpcServer server, TransportSettings transport) {
        EngineElections engine = new EngineElections(node);
        ReplayHandover handover = new ReplayHandover(engine, this);
        PeerId self = node.getNodeId().getPeerId();
        int timeoutMillis = node.getOptions().getElectionTimeoutMs();
        EarlyElection election = new EarlyElection(self, engine, timeoutMillis, this);
        new ElectionTimer(self, engine, timeoutMillis, this).start();
        detector =
                new CrashDetector(
                        transport, peer -> schedule(() -> election.onSuspectedCrash(peer), 0));
        server.reportLeadersTo(detector, () -> schedule(handover::onFollowingLeader, 0));
        node.addReplicatorStateListener(
                new ElectionListener(() -> schedule(handover::onElected, 0)));
    }

    /**
     * Reports an election win without involving the apply thread, which may be far behind. A new
     * leader creates a replicator for each follower, so the creation of a replicator signals a win.
     */
    private record ElectionListener(Runnable action) implements Replicator.ReplicatorStateListener {
        @Override
        public void onCreated(PeerId follower) {
            action.run();
        }

        @Override
        public void onError(PeerId follower, Status status) {}

        @Override
        public void onDestroyed(PeerId follower) {}
    }

    @Override
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        try {
            Future<?> unused =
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
