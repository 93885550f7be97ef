package io.raftlock.bench.interfaces;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.peer.PeerCycle;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The interfaces that start a process for each hold, which runs {@code true} under the lock. */
public final class CommandLines {
    private static final long TIMEOUT_SECONDS = 20;

    private CommandLines() {}

    /** Offers neither sets, latches nor elections. */
    public static Interface raftLock(Path launcher, String endpoints) {
        return (type, name) -> {
            List<String> command =
                    new ArrayList<>(
                            List.of(launcher.toString(), "run", name, "--endpoints=" + endpoints));
            switch (type) {
                case MUTEX -> {}
                case READ -> command.add("--shared");
                case WRITE -> command.add("--exclusive");
                case PERMIT -> command.add("--permits=" + Libraries.PERMITS);
                case SET, LATCH, ELECTION ->
                        throw new IllegalArgumentException("run has no " + type);
            }
            command.addAll(List.of("--", "true"));
            return cycle(command);
        };
    }

    /** Takes etcd's only lock, a mutex, for every type. */
    public static Interface etcd(String endpoints) {
        return (_, name) ->
                cycle(List.of("etcdctl", "--endpoints=" + endpoints, "lock", name, "true"));
    }

    private static PeerCycle cycle(List<String> command) {
        return task -> {
            Process process = new ProcessBuilder(command).inheritIO().start();
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new LoadFailure("this command failed: " + String.join(" ", command));
            }
            task.run();
        };
    }
}
