package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.host.DataFolder;
import io.raftlock.chaos.host.ProcessControl;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class DeletedWalFaultTest {
    @TempDir Path folder;

    private final List<String> done = new ArrayList<>();
    private final Node node = new Node();
    private final FakeFacts facts = new FakeFacts();
    private Path wal;
    private DataFolder data;
    private ActiveFault fault;

    private final class Node implements Victim {
        private boolean isRunning = true;

        @Override
        public String name() {
            return "n1";
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public long pid() {
            return ProcessHandle.current().pid();
        }

        @Override
        public void kill() {
            isRunning = false;
            facts.participates = false;
            record("kill");
        }

        @Override
        public void start() {
            isRunning = true;
            record("start");
        }

        private void record(String action) {
            done.add(action + (Files.exists(wal) ? " with" : " without"));
        }

        @Override
        public void stop() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int awaitEnd(Duration bound) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void begin() throws IOException {
        wal = Files.createDirectories(folder.resolve("data/log")).resolve("000004.log");
        Files.writeString(wal, "entries");
        data = new DataFolder(folder.resolve("data"), folder.resolve("node.yaml"));
        FaultTools host =
                new FaultTools(
                        node,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(data),
                        Optional.empty());
        ProcessFaults processes = new ProcessFaults(new ProcessControl(null, null));
        fault = new DeletedWalFault(List.of(host), processes, facts, Duration.ofSeconds(2), 0);
    }

    private void at(int seconds) {
        fault.tick(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void aNodeThatRefusesToStartGetsItsFilesBack() {
        at(1);
        assertThat(wal).doesNotExist();
        assertThat(data.isSettled()).isFalse();
        assertThat(done).isEmpty();
        at(3);
        at(20);
        assertThat(fault.isDone()).isFalse();
        node.isRunning = false;
        at(21);
        at(24);

        assertThat(fault.isDone()).isTrue();
        assertThat(fault.end()).endsWith("[n1], of which [n1] stayed out");
        assertThat(done).containsExactly("kill without", "start without", "start with");
        assertThat(wal).hasContent("entries");
        assertThat(data.isSettled()).isTrue();
    }

    @Test
    void aNodeThatHasStartedKeepsRunningWithItsOwnFiles() throws IOException {
        at(1);
        at(3);
        Files.writeString(wal, "newer");
        facts.participates = true;
        at(4);

        assertThat(fault.end()).endsWith("of which [] stayed out");
        assertThat(done).containsExactly("kill without", "start without");
        assertThat(wal).hasContent("newer");
    }

    @Test
    void aNodeThatIsStillStartingIsKilledBeforeItsFilesAreDeleted() {
        facts.participates = false;
        at(1);

        assertThat(done).containsExactly("kill with");
        assertThat(fault.end()).isEmpty();
        assertThat(done).endsWith("start with");
    }

    @Test
    void aNodeThatIsBeingReplacedIsLeftAlone() {
        data.erase();
        at(1);
        at(3);

        assertThat(fault.end()).isEmpty();
        assertThat(done).isEmpty();
    }
}
