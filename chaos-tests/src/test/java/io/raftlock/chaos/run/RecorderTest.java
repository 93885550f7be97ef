package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class RecorderTest {
    @Test
    void aCallIsOpenUntilItReturnsOrItsClientExits(@TempDir Path directory) {
        try (EventLog log = new EventLog(directory.resolve("history.jsonl"))) {
            Recorder recorder = new Recorder(log);
            recorder.accept(new Event.Invoked(10, 1, "c1.1", 0, Event.Action.LOCK, "a", 0));
            recorder.accept(new Event.Invoked(20, 2, "c2.1", 0, Event.Action.LOCK, "a", 0));
            assertThat(recorder.hasOpenCallFromBefore(15)).isTrue();

            recorder.accept(new Event.ClientEnded(30, "c1", "c1.1", 137));
            assertThat(recorder.hasOpenCallFromBefore(15)).isFalse();
            assertThat(recorder.hasOpenCallFromBefore(25)).isTrue();

            recorder.accept(new Event.Returned(40, 2, Event.Result.OK, 7, ""));
            assertThat(recorder.hasOpenCallFromBefore(25)).isFalse();
        }
    }
}
