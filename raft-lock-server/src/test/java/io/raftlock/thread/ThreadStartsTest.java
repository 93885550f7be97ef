package io.raftlock.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

class ThreadStartsTest {
    private final Queue<Runnable> retries = new ArrayDeque<>();
    private final List<String> started = new ArrayList<>();
    private final List<String> fatal = new ArrayList<>();
    private long nowNanos;
    private int freeThreads;
    private int refusals;

    private final ThreadStarts starts = new ThreadStarts(retries::add, () -> nowNanos);

    private Runnable startOf(String name) {
        return () -> {
            if (freeThreads == 0) {
                refusals++;
                throw new OutOfMemoryError("unable to create native thread");
            }
            freeThreads--;
            started.add(name);
        };
    }

    private void retryAt(long nanos) {
        nowNanos = nanos;
        retries.remove().run();
    }

    @Test
    void refusedThreadsStartOnceEachAndOldestFirst() {
        starts.run(startOf("first"));
        nowNanos++;
        starts.run(startOf("second"));

        freeThreads = 1;
        retryAt(2);
        assertThat(started).containsExactly("first");
        freeThreads = 5;
        retryAt(3);
        assertThat(started).containsExactly("first", "second");
        assertThat(retries).isEmpty();
    }

    @Test
    void aBusyPoolAndARetryAskTheSystemOnlyOnce() {
        Runnable pool = startOf("pool");
        for (int task = 0; task < 100; task++) {
            starts.run(pool);
        }
        starts.run(startOf("other"));
        retryAt(1);

        assertThat(refusals).isEqualTo(3);
        assertThat(retries).hasSize(1);
    }

    @Test
    void aLongWaitIsReportedAndTheRetriesContinue() {
        starts.onLongWait((message, cause) -> fatal.add(message));
        starts.run(startOf("late"));

        retryAt(ThreadStarts.MAX_WAIT.toNanos() - 1);
        assertThat(fatal).isEmpty();
        retryAt(ThreadStarts.MAX_WAIT.toNanos());
        assertThat(fatal).singleElement().asString().contains("raise the limit on processes");
        freeThreads = 1;
        retryAt(2 * ThreadStarts.MAX_WAIT.toNanos());
        assertThat(started).containsExactly("late");
    }

    @Test
    void anEarlierShortageDoesNotCountTowardsTheWait() {
        starts.onLongWait((message, cause) -> fatal.add(message));
        Runnable pool = startOf("pool");
        starts.run(pool);
        freeThreads = 1;
        retryAt(ThreadStarts.MAX_WAIT.toNanos() - 1);

        starts.run(pool);
        retryAt(ThreadStarts.MAX_WAIT.toNanos());

        assertThat(fatal).isEmpty();
    }
}
