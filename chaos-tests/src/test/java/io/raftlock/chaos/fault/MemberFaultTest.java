package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Membership;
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

class MemberFaultTest {
    private static final int HOLD_MILLIS = 10_000;
    private static final int AT_ONCE = 0;
    private static final int LATER = 1;

    @TempDir Path folder;

    private final List<String> done = new ArrayList<>();
    private final Changes changes = new Changes();
    private final List<FaultTools> hosts = new ArrayList<>();
    private MemberFaults faults;
    private long nowMillis = 1;

    private final class Changes implements MemberChanges {
        private boolean isAccepted;
        private boolean isComplete;
        private boolean hasLeader = true;

        @Override
        public boolean hasLeader() {
            return hasLeader;
        }

        @Override
        public void begin(Membership change, String node) {
            isAccepted = false;
            isComplete = false;
            done.add(change + " " + node);
        }

        @Override
        public boolean isAccepted() {
            return isAccepted;
        }

        @Override
        public boolean isComplete() {
            return isComplete;
        }
    }

    private final class Node implements Victim {
        private final String name;
        private boolean isRunning = true;

        Node(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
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
            done.add("kill " + name);
        }

        @Override
        public void stop() {
            throw new IllegalStateException("nobody stops a node here");
        }

        @Override
        public int awaitEnd(Duration bound) {
            return 7;
        }

        @Override
        public void start() {
            isRunning = true;
            done.add("start " + name + (files(name).isEmpty() ? " empty" : ""));
        }
    }

    @BeforeEach
    void layOut() throws IOException {
        for (String name : List.of("n1", "n2")) {
            Files.createDirectories(folder.resolve(name).resolve("data"));
            Files.writeString(folder.resolve(name).resolve("data").resolve("vote"), "7");
            hosts.add(host(name));
        }
        faults =
                new MemberFaults(
                        new ProcessFaults(new ProcessControl(null, null)),
                        changes,
                        hosts.stream().map(FaultTools::requireData).toList());
    }

    private FaultTools host(String name) {
        Path own = folder.resolve(name);
        return new FaultTools(
                new Node(name),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new DataFolder(own.resolve("data"), own.resolve("node.yaml"))),
                Optional.empty());
    }

    private List<Path> files(String name) {
        try (var files = Files.list(folder.resolve(name).resolve("data"))) {
            return files.toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private void pass(long millis, ActiveFault... all) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 20) {
            for (ActiveFault each : all) {
                each.tick(nowMillis * 1_000_000);
            }
        }
    }

    @Test
    void aNodeThatLostItsDiskIsReplacedAndTheFaultLastsUntilItVotes() {
        ActiveFault fault = faults.replace(hosts.get(0), HOLD_MILLIS, AT_ONCE);
        pass(2_000, fault);
        assertThat(done).containsExactly("kill n1", "start n1 empty");
        assertThat(hosts.get(0).requireData().isLost()).isTrue();
        pass(60_000, fault);
        assertThat(done).last().isEqualTo("REPLACE n1");
        assertThat(fault.isDone()).isFalse();
        assertThat(fault.mayBeAbandoned()).isFalse();
        changes.isComplete = true;
        pass(20, fault);
        assertThat(fault.isDone()).isTrue();
        assertThat(fault.end()).contains("n1 was replaced");
        assertThat(hosts.get(0).requireData().isSettled()).isTrue();
    }

    @Test
    void eachChangeIsRequestedOnceThereIsALeader() {
        changes.hasLeader = false;
        ActiveFault fault = faults.removeAndAdd(hosts.get(0), HOLD_MILLIS);
        pass(1_000, fault);
        assertThat(done).isEmpty();
        changes.hasLeader = true;
        pass(20, fault);

        changes.isComplete = true;
        changes.hasLeader = false;
        pass(60_000, fault);
        assertThat(done).containsExactly("REMOVE n1", "kill n1", "start n1 empty");
        changes.hasLeader = true;
        pass(20, fault);
        assertThat(done).last().isEqualTo("ADD n1");
    }

    @Test
    void aNodeMayStayDownUntilTheClusterTakesIt() {
        ActiveFault fault = faults.replace(hosts.get(0), HOLD_MILLIS, LATER);
        pass(5_000, fault);
        assertThat(done).containsExactly("kill n1", "REPLACE n1");
        changes.isAccepted = true;
        pass(100, fault);
        assertThat(done).hasSize(3).last().isEqualTo("start n1 empty");
    }

    @Test
    void aRemovedNodeExitsByItselfAndIsAddedLaterWithAnEmptyDisk() {
        ActiveFault fault = faults.removeAndAdd(hosts.get(0), HOLD_MILLIS);
        pass(1_000, fault);
        assertThat(done).containsExactly("REMOVE n1");
        changes.isComplete = true;
        pass(1_000, fault);
        assertThat(done).hasSize(1);
        ((Node) hosts.get(0).victim()).isRunning = false;
        pass(3_000, fault);
        assertThat(done).containsExactly("REMOVE n1", "start n1 empty");
        pass(5_000, fault);
        assertThat(done).last().isEqualTo("ADD n1");
        changes.isComplete = true;
        pass(20, fault);
        assertThat(fault.end()).contains("exited with code 7");
    }

    @Test
    void aRemovedNodeThatDoesNotExitIsKilled() {
        ActiveFault fault = faults.removeAndAdd(hosts.get(0), HOLD_MILLIS);
        pass(100, fault);
        changes.isComplete = true;
        pass(16_000, fault);
        assertThat(done).contains("kill n1");
        assertThat(fault.end()).isEmpty();
    }

    @Test
    void onlyOneNodeIsWithoutItsDiskAtATime() {
        ActiveFault first = faults.replace(hosts.get(0), HOLD_MILLIS, AT_ONCE);
        ActiveFault second = faults.replace(hosts.get(1), HOLD_MILLIS, AT_ONCE);
        pass(10_000, first, second);
        assertThat(done).doesNotContain("kill n2");
        assertThat(second.isDone()).isTrue();
        changes.isComplete = true;
        pass(100, first, second);
        assertThat(done).contains("kill n2");
    }

    @Test
    void aDiskIsNotTakenWhileAnotherNodeLacksItsOwn() {
        hosts.get(1).requireData().wipe();
        ActiveFault fault = faults.replace(hosts.get(0), HOLD_MILLIS, AT_ONCE);
        pass(1_000, fault);
        assertThat(done).isEmpty();
        assertThat(fault.end()).isEmpty();
        hosts.get(1).requireData().restore();
        pass(1_000, fault);
        assertThat(done).isNotEmpty();
    }
}
