package io.raftlock.server.simulation;

import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A caller of a gateway, which acquires, works and releases until it is told to finish. */
abstract class GatewayUser {
    static final long PATIENT_MILLIS = 20_000;

    /**
     * @param locks draws those for the next task; only Redis callers take more than the first
     * @param timeoutMillis draws when the caller hangs up on an acquire
     * @param repeatPercent of the HTTP acquires without a result: those that are repeated
     * @param worked runs when the caller has its locks
     */
    record Habits(
            Supplier<List<LockName>> locks,
            LongSupplier timeoutMillis,
            int repeatPercent,
            Runnable worked) {}

    final SimGateways gateways;
    final World world;
    final Habits habits;
    private boolean isFinishing;

    GatewayUser(SimGateways gateways, Habits habits) {
        this.gateways = gateways;
        this.world = gateways.world;
        this.habits = habits;
    }

    abstract void next();

    /** The caller vanishes. What it leaves behind has to expire. */
    final void finish() {
        isFinishing = true;
    }

    final void soon(Runnable step) {
        world.timeline.inMillis(
                world.chance.between(1, world.isPunctual() ? 60 : 200),
                () -> {
                    if (!isFinishing) {
                        step.run();
                    }
                });
    }
}
