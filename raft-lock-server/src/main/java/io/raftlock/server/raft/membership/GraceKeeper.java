package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Restarts the grace period of a restored cluster whenever the old cluster may have served: when a
 * leader takes over, as nobody has watched before, and when a node of the old cluster answers. Each
 * restart also lifts the tokens above all that any cluster can have issued until then. For use by
 * any thread; the work is done by the executor.
 */
public final class GraceKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(GraceKeeper.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MemberRegistry registry;
    private final ReplicatedLog log;
    private final LongSupplier tokenFloor;
    private final Executor executor;

    // Guarded by this.
    private boolean hasMetPredecessor;
    private long metNanos;
    private long loggedNanos = System.nanoTime() - LOG_INTERVAL_NANOS;

    /**
     * @param tokenFloor returns a number above all tokens that any cluster has issued until now
     */
    public GraceKeeper(
            MemberRegistry registry,
            ReplicatedLog log,
            LongSupplier tokenFloor,
            Executor executor) {
        this.registry = registry;
        this.log = log;
        this.tokenFloor = tokenFloor;
        this.executor = executor;
        registry.onPredecessor(this::metPredecessor);
    }

    /** This node leads, and accepts proposals. */
    public void leaderReady() {
        execute(
                () -> {
                    if (isInGracePeriod()
                            || (registry.awaitsMembers() && hasJustMetPredecessor())) {
                        restart();
                    }
                    saveEpoch();
                });
    }

    /** Another node leads. */
    public void leaderHeard() {
        execute(this::saveEpoch);
    }

    private void metPredecessor(String nodeId) {
        synchronized (this) {
            hasMetPredecessor = true;
            metNanos = System.nanoTime();
        }
        execute(
                () -> {
                    if (log.isLeading() && isInGracePeriod()) {
                        restart();
                        warn(nodeId);
                    }
                });
    }

    private synchronized boolean hasJustMetPredecessor() {
        return hasMetPredecessor
                && System.nanoTime() - metNanos < TimeUnit.MILLISECONDS.toNanos(graceMillis());
    }

    private boolean isInGracePeriod() {
        return log.read(LockStateMachine::isInGracePeriod);
    }

    private long graceMillis() {
        return registry.now().origin().graceMillis();
    }

    private void restart() {
        // A cluster that an older version has restored has none, and may not read the command.
        if (graceMillis() > 0) {
            long floor = tokenFloor.getAsLong() + registry.now().origin().tokenLead();
            log.propose(
                    new Command.RestartGrace(floor, graceMillis()),
                    verdict -> execute(this::saveEpoch));
        }
    }

    private void saveEpoch() {
        registry.raiseEpoch(log.read(LockStateMachine::epochBase));
    }

    private synchronized void warn(String nodeId) {
        if (System.nanoTime() - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = System.nanoTime();
            LOG.warn(
                    "The grace period starts again, because node {} is still running with the data"
                            + " of another cluster: stop it, and start it with an empty data"
                            + " directory",
                    nodeId);
        }
    }

    private void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The node stops");
        }
    }
}
