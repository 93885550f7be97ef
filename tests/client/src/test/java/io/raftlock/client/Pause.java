package io.raftlock.client;

import io.raftlock.client.internal.base.CallPromise;

/** Work that lasts until the test ends it. Its thread counts as at rest meanwhile. */
final class Pause {
    private final SimulatedLoop loop;
    private volatile CallPromise<Boolean> end;

    Pause(SimulatedLoop loop) {
        this.loop = loop;
    }

    void await() {
        end = CallPromise.forThisThread(loop);
        end.await(loop);
    }

    void awaitInterrupt() {
        CallPromise.forThisThread(loop)
                .awaitInterruptibly(loop, loop.nanoTime() + Long.MAX_VALUE / 4);
    }

    boolean hasBegun() {
        return end != null;
    }

    void end() {
        end.complete(true);
    }
}
