package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.logging.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Restarts the restore grace period, during which a restored cluster grants no locks. The period
 * must restart whenever the replaced cluster (the <i>predecessor</i>) may have served clients:
 *
 * <ul>
 *   <li>when a node of the predecessor responds;
 *   <li>when a new leader takes over, since no leader was watching for the predecessor until then.
 * </ul>
 *
 * <p>Each restart also raises future fencing tokens above any token issued so far by any cluster.
 * Thread-safe; the work runs on the executor.
 */
public final class GraceKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(GraceKeeper.class);

    private final MemberRegistry registry;
    private final ReplicatedLog log;
    private final LongSupplier tokenFloor;
    private final Executor executor;

    // Guarded by this.
    private boolean hasSeenPredecessor;
    private long lastContactNanos;
    private final LogThrottle warnings = new LogThrottle(Duration.ofSeconds(10));

    /**
     * Creates a keeper that listens to the registry for nodes of the predecessor.
     *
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
        registry.setPredecessorListener(this::onPredecessorContact);
    }

    /** Called when this node has become the leader and accepts proposals. */
    public void leaderReady() {
        execute(
                () -> {
                    if (isInGracePeriod()
                            || (registry.awaitsMembers() && hasRecentlySeenPredecessor())) {
                        restartGracePeriod();
                    }
                    saveEpoch();
                });
    }

    /** Called when this node starts following another leader. */
    public void leaderHeard() {
        execute(this::saveEpoch);
    }

    private void onPredecessorContact(String nodeId) {
        synchronized (this) {
            hasSeenPredecessor = true;
            lastContactNanos = System.nanoTime();
        }
        execute(
                () -> {
                    if (log.isLeading() && isInGracePeriod()) {
                        restartGracePeriod();
                        warnAboutPredecessor(nodeId);
                    }
                });
    }

    private synchronized boolean hasRecentlySeenPredecessor() {
        return hasSeenPredecessor
                && System.nanoTime() - lastContactNanos
                        < TimeUnit.MILLISECONDS.toNanos(graceMillis());
    }

    private boolean isInGracePeriod() {
        return log.read(LockStateMachine::isInGracePeriod);
    }

    private long graceMillis() {
        return registry.enrollment().origin().graceMillis();
    }

    private void restartGracePeriod() {
        // A cluster restored by an older version has not recorded the length of its grace period,
        // and its nodes may be unable to decode RestartGrace.
        if (graceMillis() > 0) {
            // A restore can start the tokens above tokenFloor, for example with --above. Adding
            // tokenLead keeps them ahead by the same margin.
            long floor = tokenFloor.getAsLong() + registry.enrollment().origin().tokenLead();
            log.propose(
                    new Command.RestartGrace(floor, graceMillis()),
                    verdict -> execute(this::saveEpoch));
        }
    }

    /** Saves the current base of the fencing tokens as this cluster's {@link Origin#epoch}. */
    private void saveEpoch() {
        registry.raiseEpoch(log.read(LockStateMachine::epochBase));
    }

    private synchronized void warnAboutPredecessor(String nodeId) {
        if (warnings.tryAcquire()) {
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
            LOG.debug("Task dropped, as the node is stopping");
        }
    }
}
