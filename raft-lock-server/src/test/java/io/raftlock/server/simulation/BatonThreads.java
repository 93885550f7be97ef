package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Real threads for calls that block. They pass a baton with the thread that runs the timeline, so
 * exactly one runs at a time, and the timeline decides which. All state belongs to whoever has it.
 */
final class BatonThreads {
    private static final long STUCK_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Unwinds a thread whose process has died. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super(null, null, false, false);
        }
    }

    private final Timeline timeline;
    private final Chance chance;
    private final Thread driver = Thread.currentThread();
    private final List<Worker> all = new ArrayList<>();
    private final Deque<Worker> idle = new ArrayDeque<>();

    BatonThreads(Timeline timeline, Chance chance) {
        this.timeline = timeline;
        this.chance = chance;
    }

    /** Runs the task on a thread that wakes when the lane runs. */
    void start(Lane lane, Runnable task) {
        if (idle.isEmpty()) {
            Worker created = new Worker();
            created.start();
            all.add(created);
            idle.push(created);
        }
        Worker worker = idle.pop();
        worker.lane = lane;
        worker.task = task;
        worker.wakeSoon();
    }

    /** As {@link LockSupport#parkNanos}, by the clock of the thread's lane. */
    void park(long nanos) {
        require(Thread.currentThread() != driver, "a call blocks that must not");
        ((Worker) Thread.currentThread()).park(nanos);
    }

    void unpark(Thread thread) {
        if (thread instanceof Worker worker) {
            worker.unpark();
        }
    }

    /** Ends the threads of a lane that has stopped. */
    void kill(Lane lane) {
        all.stream().filter(worker -> worker.lane == lane).forEach(Worker::kill);
    }

    void killAll() {
        all.forEach(Worker::kill);
    }

    private final class Worker extends Thread {
        private volatile boolean hasBaton;
        private Lane lane;
        private Runnable task;

        /** Tells a wake-up that is still wanted from earlier ones. */
        private long turns;

        private boolean isParked;
        private boolean hasPermit;
        private boolean isInterruptDue;
        private boolean isKilled;

        Worker() {
            super("simulated");
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                awaitBaton();
                while (!isKilled) {
                    timeline.guard(task);
                    lane = null;
                    Thread.interrupted();
                    idle.push(this);
                    passBaton();
                    awaitBaton();
                }
            } catch (Killed expected) {
                // Nothing of its process runs any more.
            } catch (Error broken) {
                timeline.fail(broken);
            } finally {
                isKilled = true;
                passBaton();
            }
        }

        private void passBaton() {
            hasBaton = false;
            LockSupport.unpark(driver);
        }

        private void awaitBaton() {
            while (!hasBaton) {
                LockSupport.park();
            }
            if (isKilled) {
                throw new Killed();
            }
            if (isInterruptDue) {
                isInterruptDue = false;
                super.interrupt();
            }
        }

        void park(long nanos) {
            if (isKilled) {
                throw new Killed();
            }
            if (!hasPermit && !isInterrupted()) {
                isParked = true;
                if (nanos < TimeUnit.DAYS.toNanos(1)) {
                    wakeIn(nanos);
                }
                passBaton();
                awaitBaton();
            }
            hasPermit = false;
        }

        void unpark() {
            if (isParked) {
                isParked = false;
                wakeSoon();
            } else {
                hasPermit = true;
            }
        }

        /** The flag is set when the thread runs again: it could not wait for the baton with it. */
        @Override
        public void interrupt() {
            if (currentThread() == this) {
                super.interrupt();
            } else {
                isInterruptDue = true;
                unpark();
            }
        }

        void wakeSoon() {
            wakeIn(chance.millisBetween(0, chance.percent(3) ? 20 : 0.1));
        }

        private void wakeIn(long nanos) {
            long turn = turns;
            lane.schedule(
                    () -> {
                        if (turn == turns && !isKilled) {
                            takeTurn();
                        }
                    },
                    nanos);
        }

        void kill() {
            if (!isKilled && !hasBaton) {
                isKilled = true;
                takeTurn();
            }
        }

        private void takeTurn() {
            turns++;
            isParked = false;
            hasBaton = true;
            LockSupport.unpark(this);
            long since = System.nanoTime();
            while (hasBaton) {
                require(System.nanoTime() - since < STUCK_NANOS, "a thread keeps the baton");
                LockSupport.parkNanos(STUCK_NANOS);
            }
        }
    }
}
