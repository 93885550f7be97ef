package io.raftlock.bench.load;

import io.raftlock.bench.peer.PeerCycle;
import io.raftlock.harness.host.Daemons;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A thread for each lock. */
final class BlockingCallers implements Callers {
    private final List<PeerCycle> locks;
    private final Meter meter;
    private final Pace pace;
    private final CountDownLatch running;

    BlockingCallers(List<? extends PeerCycle> locks, Meter meter, Pace pace) {
        this.locks = List.copyOf(locks);
        this.meter = meter;
        this.pace = pace;
        this.running = new CountDownLatch(locks.size());
    }

    @Override
    public void start() {
        int number = 0;
        for (PeerCycle lock : locks) {
            Daemons.start("caller-" + number, () -> run(lock));
            number++;
        }
    }

    @Override
    public boolean awaitEnd(Duration bound) throws InterruptedException {
        return running.await(bound.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("IllegalCatch") // Whatever a client throws ends the run, with its words.
    private void run(PeerCycle lock) {
        try {
            while (!meter.stopping()) {
                cycle(lock);
            }
        } catch (Exception e) {
            meter.failed(e);
        } finally {
            running.countDown();
        }
    }

    private void cycle(PeerCycle lock) throws Exception {
        long asked = pace.next();
        AtomicLong granted = new AtomicLong();
        lock.run(() -> granted.setPlain(System.nanoTime()));
        meter.cycle(asked, granted.getPlain(), System.nanoTime());
    }
}
