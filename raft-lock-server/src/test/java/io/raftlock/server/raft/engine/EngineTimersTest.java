package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;

import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

class EngineTimersTest {
    @Test
    void theEngineUsesTheseTimers() {
        assertThat(JRaftUtils.raftTimerFactory()).isInstanceOf(EngineTimers.class);
    }

    @Test
    void aTimerRunsTasksThatAreDueExceptCancelledOnes() throws Exception {
        Timer timer = new EngineTimers().createTimer("test");
        CountDownLatch due = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        Timeout other = timer.newTimeout(at -> cancelled.countDown(), 20, TimeUnit.MILLISECONDS);
        assertThat(other.cancel()).isTrue();
        timer.newTimeout(at -> due.countDown(), 20, TimeUnit.MILLISECONDS);
        assertThat(due.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(cancelled.await(50, TimeUnit.MILLISECONDS)).isFalse();
        timer.stop();
    }

    /** A timer whose timeouts a test triggers. */
    private static final class ManualTimer implements Timer {
        final List<Waiting> waiting = new ArrayList<>();

        final class Waiting implements Timeout {
            final TimerTask task;
            final Duration delay;

            Waiting(TimerTask task, Duration delay) {
                this.task = task;
                this.delay = delay;
            }

            void expire() throws Exception {
                assertThat(waiting.remove(this)).isTrue();
                task.run(this);
            }

            @Override
            public Timer timer() {
                return ManualTimer.this;
            }

            @Override
            public TimerTask task() {
                return task;
            }

            @Override
            public boolean isExpired() {
                return !waiting.contains(this);
            }

            @Override
            public boolean isCancelled() {
                return !waiting.contains(this);
            }

            @Override
            public boolean cancel() {
                return waiting.remove(this);
            }
        }

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            Waiting made = new Waiting(task, Duration.of(delay, unit.toChronoUnit()));
            waiting.add(made);
            return made;
        }

        @Override
        public Set<Timeout> stop() {
            return Set.of();
        }
    }

    @Test
    void theLeaderIsCheckedThreeTimesPerElectionTimeout() {
        ManualTimer timer = new ManualTimer();
        new EngineTimers.PreVoteRetryTimer(timer).newTimeout(at -> {}, 900, TimeUnit.MILLISECONDS);
        assertThat(timer.waiting).singleElement().returns(Duration.ofMillis(300), w -> w.delay);
    }

    @Test
    void aShortElectionTimeoutLeavesOtherCandidatesTimeBetweenRetries() {
        ManualTimer timer = new ManualTimer();
        new EngineTimers.PreVoteRetryTimer(timer).newTimeout(at -> {}, 300, TimeUnit.MILLISECONDS);
        assertThat(timer.waiting).singleElement().returns(Duration.ofMillis(300), w -> w.delay);
    }

    @Test
    void aTaskThatRestartsItselfHasOneTimeout() throws Exception {
        ManualTimer timer = new ManualTimer();
        AtomicInteger checks = new AtomicInteger();
        RepeatedTimer repeated =
                new RepeatedTimer("test", 100, new EngineTimers.SingleTimeout(timer)) {
                    @Override
                    protected void onTrigger() {
                        checks.incrementAndGet();
                        restart();
                    }
                };
        repeated.start();
        for (int check = 1; check <= 3; check++) {
            assertThat(timer.waiting).hasSize(1);
            timer.waiting.get(0).expire();
            assertThat(checks).hasValue(check);
        }
        repeated.stop();
        assertThat(timer.waiting).isEmpty();
    }

    @Test
    void eachTimerOfTheEngineHasOneTimeoutAtATime() {
        EngineTimers timers = new EngineTimers();
        List<Function<String, Timer>> kinds =
                List.of(
                        name -> timers.getElectionTimer(false, name),
                        name -> timers.getVoteTimer(false, name),
                        name -> timers.getStepDownTimer(false, name),
                        name -> timers.getSnapshotTimer(false, name));
        for (Function<String, Timer> kind : kinds) {
            Timer timer = kind.apply("test");
            Timeout first = timer.newTimeout(at -> {}, 1, TimeUnit.HOURS);
            Timeout second = timer.newTimeout(at -> {}, 1, TimeUnit.HOURS);
            assertThat(first.isCancelled()).isTrue();
            assertThat(second.cancel()).isTrue();
            timer.stop();
        }
    }

    @Test
    void aLeaderThatWasPausedReadsAnswersBeforeItChecksItsQuorum() throws Exception {
        ManualTimer timer = new ManualTimer();
        AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1_000);
        AtomicInteger checks = new AtomicInteger();
        Timer followers = new EngineTimers.QuorumCheckTimer(timer, nanos::get);
        followers.newTimeout(at -> checks.incrementAndGet(), 400, TimeUnit.MILLISECONDS);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(900));
        timer.waiting.get(0).expire();
        assertThat(checks).hasValue(0);

        // The next check counts however late it is: a node that is paused repeatedly must not lead.
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(900));
        assertThat(timer.waiting).singleElement().returns(Duration.ofMillis(400), w -> w.delay);
        timer.waiting.get(0).expire();
        assertThat(checks).hasValue(1);

        followers.newTimeout(at -> checks.incrementAndGet(), 400, TimeUnit.MILLISECONDS);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(410));
        timer.waiting.get(0).expire();
        assertThat(checks).hasValue(2);
    }
}
