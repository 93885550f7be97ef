package io.raftlock.server.startup;

import io.raftlock.server.memory.LeaderWarmUp;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.thread.Daemons;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicBoolean;

/** Prepares the JVM for a first change of leader, so that the new one serves sooner. */
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private WarmUp() {}

    /** Starts the warm-up on a thread of its own, once. The node can serve meanwhile. */
    public static void start() {
        if (STARTED.compareAndSet(false, true)) {
            Daemons.newThread("warm-up", WarmUp::run).start();
        }
    }

    private static void run() {
        try {
            Engine.warmUp();
            LeaderWarmUp.run();
            // This takes 20 ms of CPU time, which even dividing a Duration would otherwise pay.
            MethodHandles.lookup().ensureInitialized(BigDecimal.class);
            ClassPreloader.load();
        } catch (Exception | LinkageError failure) {
            LOG.debug("The warm-up failed, so the first election will take longer", failure);
        }
    }
}
