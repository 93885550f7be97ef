package io.raftlock.server.relay;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** Both ends of a relay wire in memory, on the test's thread and with a simulated clock. */
public final class TestWires {
    public final End dialer = new End();
    public final End acceptor = new End();
    public boolean isEncrypted;

    private record Timer(long dueMillis, long number, Runnable task) {}

    private final Queue<Timer> timers =
            new PriorityQueue<>(
                    Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::number));
    private long nowMillis;
    private long lastTimer;
    private boolean isClosed;

    /** Runs what is due and delivers what was sent, until nothing is left. */
    public void settle() {
        boolean isBusy = true;
        while (isBusy) {
            isBusy = runTimer() || dialer.deliver() || acceptor.deliver();
        }
    }

    public void advance(long millis) {
        long endMillis = nowMillis + millis;
        settle();
        while (!timers.isEmpty() && timers.peek().dueMillis() <= endMillis) {
            nowMillis = timers.peek().dueMillis();
            settle();
        }
        nowMillis = endMillis;
    }

    private boolean runTimer() {
        boolean isDue = !timers.isEmpty() && timers.peek().dueMillis() <= nowMillis;
        if (isDue) {
            timers.remove().task().run();
        }
        return isDue;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** One end, which is writable while none of its batches is under way. */
    public final class End implements RelayWire {
        public Listener listener;

        /** Whether the batches that this end sends stay under way. */
        public boolean isStalled;

        /** Whether this end takes any amount at once, as a socket with large buffers does. */
        public boolean isBuffered;

        public long sentBytes;

        private final Queue<byte[]> underWay = new ArrayDeque<>();

        /** Delivers one batch to the other end, if there is one. */
        boolean deliver() {
            if (isStalled || isClosed || underWay.isEmpty()) {
                return false;
            }
            (this == dialer ? acceptor : dialer).listener.received(underWay.remove());
            listener.writable();
            return true;
        }

        @Override
        public void send(byte[] batch) {
            sentBytes += batch.length;
            underWay.add(batch);
        }

        @Override
        public boolean isWritable() {
            return isBuffered || underWay.isEmpty();
        }

        @Override
        public boolean isEncrypted() {
            return isEncrypted;
        }

        @Override
        public Runnable schedule(Runnable task, long delayMillis) {
            Timer timer = new Timer(nowMillis + delayMillis, ++lastTimer, task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                schedule(dialer.listener::closed, 0);
                schedule(acceptor.listener::closed, 0);
            }
        }
    }
}
