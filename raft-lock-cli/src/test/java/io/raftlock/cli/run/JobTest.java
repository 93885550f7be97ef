package io.raftlock.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

class JobTest {
    @TempDir private Path folder;

    private Job touch(Watchdog watchdog) throws IOException {
        return new ForkingControl()
                .prepare(
                        watchdog.gate(),
                        List.of("touch", folder.resolve("ran").toString()),
                        1,
                        "x");
    }

    private static void awaitEnd(Job job) throws IOException {
        try {
            Await.until("the end of the job", Patience.LONG, job::hasCommandEnded);
        } finally {
            job.kill();
        }
    }

    @Test
    void aJobRunsOnceItIsGuarded() throws Exception {
        Duration lease = Duration.ofMinutes(10);
        try (Watchdog watchdog = Watchdog.start()) {
            Job job = touch(watchdog);
            watchdog.startJob(job, Deadlines.of(Deadlines.nowCentis(), lease, lease));
            awaitEnd(job);
        }
        assertThat(folder.resolve("ran")).exists();
    }

    /** A process that stayed would keep the output open, and a script that reads it would hang. */
    @Test
    void aJobOfWhichTheWatchdogNeverHeardEndsWithItAndRunsNothing() throws Exception {
        Job job;
        try (Watchdog watchdog = Watchdog.start()) {
            job = touch(watchdog);
        }
        awaitEnd(job);
        assertThat(folder).isEmptyDirectory();
    }
}
