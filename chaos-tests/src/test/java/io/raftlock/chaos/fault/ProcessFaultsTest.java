package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.host.Machine;
import io.raftlock.chaos.host.ProcessControl;
import io.raftlock.harness.host.Cleanup;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

class ProcessFaultsTest {
    private final Cleanup cleanup = Cleanup.open(Cleanup.defaultFolder());
    private final ProcessFaults faults =
            new ProcessFaults(new ProcessControl(cleanup, Machine.capabilities()));
    private final Sleeper victim = new Sleeper();
    private final List<FaultTools> hosts = List.of(FaultTools.ofClient(victim, Optional.empty()));

    @AfterEach
    void close() {
        victim.kill();
        cleanup.close();
    }

    @Test
    void aStopReportsTheExitCodeAndRestartsTheProcess() {
        long stopped = victim.pid();

        assertThat(faults.stop(hosts).end()).isEqualTo("stopped, with the exit codes [143]");

        assertThat(victim.isRunning()).isTrue();
        assertThat(victim.pid()).isNotEqualTo(stopped);
    }

    @Test
    void aStopLeavesAProcessAloneThatAnotherFaultHasStarted() {
        ActiveFault stop = faults.stop(hosts);
        victim.kill();
        victim.start();
        long restarted = victim.pid();

        assertThat(stop.end()).isEmpty();

        assertThat(victim.isRunning()).isTrue();
        assertThat(victim.pid()).isEqualTo(restarted);
    }

    private static final class Sleeper implements Victim {
        private Process process = launch();

        private static Process launch() {
            try {
                return new ProcessBuilder("sleep", "120").start();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @Override
        public String name() {
            return "c1";
        }

        @Override
        public boolean isRunning() {
            return process.isAlive();
        }

        @Override
        public long pid() {
            return process.pid();
        }

        @Override
        public void kill() {
            process.destroyForcibly().onExit().join();
        }

        @Override
        public void stop() {
            process.destroy();
        }

        @Override
        public int awaitEnd(Duration bound) {
            try {
                if (!process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new IllegalStateException("the process is still running");
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(interrupted);
            }
            return process.exitValue();
        }

        @Override
        public void start() {
            process = launch();
        }
    }
}
