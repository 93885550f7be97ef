package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Nobody is left who could release a lock: the log says so once, and the lock stays held. */
class ForgottenHoldTest extends SimulatedClient {
    @RegisterExtension final CaughtLog log = new CaughtLog("hold.Hold", Level.WARN);

    private List<String> warnings() {
        assertThat(log.events()).allMatch(event -> event.getLevel() == Level.WARN);
        return log.lines();
    }

    /** Runs the calls in a thread that ends then, and returns what is left of it. */
    private WeakReference<Thread> inThreadThatEnds(String name, Runnable... calls)
            throws Exception {
        Caller caller = new Caller(loop, task -> new Thread(task, name));
        for (Runnable each : calls) {
            caller.run(each);
        }
        Thread thread = caller.call(Thread::currentThread);
        caller.close();
        thread.join();
        return new WeakReference<>(thread);
    }

    private static void collectUntil(BooleanSupplier collected) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!collected.getAsBoolean() && System.nanoTime() < deadline) {
            System.gc();
        }
        assertThat(collected.getAsBoolean()).isTrue();
    }

    @Test
    void aThreadThatEndsWithItsLockIsNamedOnceAndTheLockStaysHeld() throws Exception {
        WeakReference<Thread> thread = inThreadThatEnds("worker-7", lock::lock, lock::lock);
        loop.advance(PERIOD);
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("\"worker-7\"", "\"k\"", "until its client is closed");
        loop.advance(TTL.multipliedBy(2));
        assertThat(warnings()).hasSize(1);
        assertThat(server.isHeldBy(session(), "k")).isTrue();
        collectUntil(() -> thread.refersTo(null));
    }

    @Test
    void aThreadIsKeptByNobodyWhoWouldWarnOfIt() throws Exception {
        WeakReference<Thread> thread = inThreadThatEnds("worker-8", lock::lock);
        collectUntil(() -> thread.refersTo(null));
        loop.advance(PERIOD);
        assertThat(warnings()).singleElement().asString().contains("worker-8");
    }

    @Test
    void aGrantThatIsCollectedWhileItHoldsTheLockIsWarnedOfOnce() {
        long token = grant().token().value();
        collectUntil(
                () -> {
                    loop.advance(PERIOD);
                    return !log.events().isEmpty();
                });
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("\"k\"", "token " + token, "until its client is closed");
        loop.advance(TTL.multipliedBy(2));
        assertThat(warnings()).hasSize(1);
        assertThat(server.isHeldBy(session(), "k")).isTrue();
    }

    @Test
    void nobodyIsWarnedOfWhatWasReleasedOrLost() throws Exception {
        inThreadThatEnds("tidy", lock::lock, lock::unlock);
        LockGrant grant = grant();
        WeakReference<LockGrant> released = new WeakReference<>(grant);
        grant.releaseAsync();
        grant = null;
        collectUntil(() -> released.refersTo(null));
        loop.advance(PERIOD);
        inThreadThatEnds("late", lock::lock);
        server.expire(session());
        loop.advance(ROUND_TRIP);
        LockGrant ofTheNextSession = grant();
        loop.advance(PERIOD);
        assertThat(warnings()).isEmpty();
        assertThat(ofTheNextSession.isHeld()).isTrue();
    }

    @Test
    void manyForgottenLocksAreToldOfAFewAtATime() throws Exception {
        Runnable[] calls = new Runnable[25];
        for (int at = 0; at < calls.length; at++) {
            calls[at] = client.lock("lock-" + at)::lock;
        }
        inThreadThatEnds("hoarder", calls);
        for (int told : new int[] {10, 20, 25, 25}) {
            loop.advance(PERIOD);
            assertThat(warnings()).hasSize(told).doesNotHaveDuplicates();
        }
    }
}
